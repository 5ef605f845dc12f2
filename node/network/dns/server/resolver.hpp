#pragma once
// Resolver looks up names outside the cluster with Unbound, which chooses among the servers and
// caches their answers. Unbound waits for one server at a time, and rates servers by their
// timeouts, which tenants can provoke. So a slow lookup is repeated at all servers, each through a
// separate instance of Unbound. Each instance has a thread. Everything here runs on the thread of
// `io`.

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <memory>

#include "node/network/dns/message.hpp"

namespace shoal::dns {

// The timeout is shorter than the 5 s after which most clients give up.
inline constexpr std::chrono::milliseconds ask_all_after(300), lookup_timeout(4000);

class Resolver : public std::enable_shared_from_this<Resolver> {
 public:
  // Takes the result of unbound_configurations().
  Resolver(boost::asio::io_context& io, std::vector<std::string> configurations);

  // Returns a DNS message, or an empty string if no server has answered in time. `name` comes from
  // escaped_name(). `slot` is released when Unbound stops working on the lookup, which can be
  // later. A lookup keeps the Resolver alive. Throws if Unbound refuses a configuration.
  boost::asio::awaitable<std::string> look_up(std::string name, Type type,
                                              std::shared_ptr<void> slot);

 private:
  class Unbound;
  struct Lookup;
  void ask(size_t instance, const std::shared_ptr<Lookup>& lookup);

  boost::asio::io_context& io_;
  const std::vector<std::string> configurations_;
  std::vector<std::shared_ptr<Unbound>> instances_;  // each is created when it is first needed
};

}  // namespace shoal::dns
