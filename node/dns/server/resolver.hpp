#pragma once
// Resolver looks up names outside the cluster with Unbound, which chooses among the servers and
// caches their answers. Unbound has a thread of its own. Everything here runs on the thread of
// `io`.

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <map>
#include <memory>

#include "node/dns/message.hpp"

struct ub_ctx;
struct ub_result;

namespace shoal::dns {

// Shorter than the 5 s after which most clients give up.
inline constexpr std::chrono::seconds lookup_timeout(4);

class Resolver : public std::enable_shared_from_this<Resolver> {
 public:
  // Throws if Unbound refuses the configuration.
  Resolver(boost::asio::io_context& io, const std::string& configuration);
  ~Resolver();

  // Returns a DNS message, or an empty string if no server has answered in time. `name` comes from
  // escaped_name(). `slot` is released when Unbound stops working on the lookup, which can be
  // later. A lookup keeps the Resolver alive.
  boost::asio::awaitable<std::string> look_up(std::string name, Type type,
                                              std::shared_ptr<void> slot);

 private:
  struct Lookup;
  static void finish(void* lookup, int error, ub_result* result);
  void await_results();

  std::map<Lookup*, std::shared_ptr<Lookup>> lookups_;
  std::unique_ptr<ub_ctx, void (*)(ub_ctx*)> context_;
  boost::asio::posix::stream_descriptor results_;
  bool awaits_results_ = false;
};

}  // namespace shoal::dns
