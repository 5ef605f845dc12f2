#pragma once
// ApiClients remembers the connections to the API address. If its owner loses power, their clients
// would wait for an answer until they time out, so the next owner resets them. Pure.

#include "node/network/api_address/rules/packets.hpp"

namespace shoal::network {

// Beyond this, the oldest connection is forgotten.
inline constexpr size_t api_clients_max = 4096;

class ApiClients {
 public:
  void apply(const ClientChange& change);
  void apply(const ClientNotice& notice);
  std::vector<ClientChange> all() const;  // the oldest first

 private:
  uint64_t opened_ = 0;
  std::map<uint64_t, ClientChange> by_age_;
  std::map<Address, uint64_t> ages_;
};

}  // namespace shoal::network
