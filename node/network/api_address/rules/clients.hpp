#pragma once
// ApiClients remembers the connections to the API address. If the owner of the address loses power,
// the clients would wait until they time out, so the next owner resets their connections. Pure.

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
