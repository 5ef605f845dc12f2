#pragma once
// The name server of a node. It answers from its zone and forwards other queries, without a cache.
// It has one thread, which stops when the server is destroyed. Thread safe.

#include <memory>

#include "node/network/dns/zone.hpp"
#include "node/network/sockets/kept_sockets.hpp"
#include "schema/base/result.hpp"

namespace shoal::dns {

// Limits for the sum of TCP connections and forwarded queries. Beyond them, connections are closed
// and queries fail. Queries over UDP for names of the cluster are always answered.
inline constexpr size_t pending_max = 1024, pending_of_client_max = 128;

class Server {
 public:
  virtual ~Server() = default;
  // Listens at port 53. Until this has succeeded, clients get no answers from an incomplete zone.
  // Further calls have no effect.
  virtual Status listen() = 0;
  // See Zone::put().
  virtual bool put(const std::string& id, const network::IndexedService* service) = 0;
  // They are tried in this order. Invalid addresses and that of this server are ignored.
  virtual void set_upstreams(const std::vector<std::string>& addresses) = 0;
};

std::unique_ptr<Server> make_server(uint32_t ip, std::shared_ptr<network::KeptSockets> sockets);

}  // namespace shoal::dns
