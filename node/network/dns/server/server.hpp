#pragma once
// The name server in shoal-dns. It answers from the zone that shoald has sent, and passes other
// queries to the Resolver. Everything runs on the thread of `io`, and must outlive its handlers.

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <set>

#include "node/network/dns/pending_work.hpp"
#include "node/network/dns/server/control.capnp.h"
#include "node/network/dns/server/resolver.hpp"
#include "node/network/dns/zone.hpp"
#include "schema/base/random.hpp"

namespace shoal::dns {

// The counts since the last report to shoald.
struct Counts {
  std::map<std::tuple<control::Route, bool, uint8_t, uint8_t>, uint64_t> requests;
  std::vector<float> forward_seconds;
  uint64_t rejected = 0;
};

class Server {
 public:
  // Takes over a bound UDP socket and a listening TCP socket.
  Server(boost::asio::io_context& io, int datagrams, int listener);

  uint32_t ip() const { return datagrams_.local_endpoint().address().to_v4().to_uint(); }
  // Sets the zone. Until the first call, queries wait in the kernel, because clients would cache
  // negative answers. The resolver must have been set.
  void serve(std::shared_ptr<const Zone> zone);
  void set_resolver(const std::vector<std::string>& configurations,
                    std::set<std::string> stub_domains);
  // Leaves new queries and connections to the next process.
  void stop_accepting();
  bool is_idle() const { return pending_.empty(); }
  // Returns the counts since the last call.
  Counts take_counts();

 private:
  template <class T>
  using Task = boost::asio::awaitable<T>;
  using Slot = std::shared_ptr<void>;
  struct Request;

  Slot reserve(const boost::asio::ip::address& client, const std::string& purpose);
  std::optional<Request> look_up(std::string_view message, bool over_tcp);
  std::string counted(const Request& request, std::string response);
  Task<std::string> forward(Request& request, boost::asio::ip::address client);
  Task<void> forward_datagram(Request request, boost::asio::ip::udp::endpoint client);
  void answer(std::string_view message, const boost::asio::ip::udp::endpoint& client);
  Task<void> receive_datagrams();
  Task<void> serve_connection(boost::asio::ip::tcp::socket socket, Slot slot);
  Task<void> accept_connections();

  boost::asio::io_context& io_;
  boost::asio::ip::udp::socket datagrams_;
  boost::asio::ip::tcp::acceptor acceptor_;
  PendingWork pending_;
  std::shared_ptr<const Zone> zone_;
  std::vector<std::string> configurations_;
  std::set<std::string> stub_domains_;
  std::shared_ptr<Resolver> resolver_;
  Counts counts_;
  uint32_t kernel_drops_ = 0;  // at the last report
  Random random_{Seed::from_kernel()};
  bool accepting_ = true;
};

}  // namespace shoal::dns
