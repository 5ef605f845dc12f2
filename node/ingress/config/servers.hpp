#pragma once
// Servers assigns endpoints to the servers of HAProxy's backends. A backend has more servers than
// endpoints, so that commands of the runtime API can add some. Servers that `add server` creates
// lack options that failover needs. Pure.

#include <optional>

#include "node/ingress/config/config.hpp"

namespace shoal::haproxy {

class Servers {
 public:
  // A backend with too many endpoints gets some of them. `seed` makes nodes choose different ones.
  Servers(const Config& config, const Services& services, uint32_t seed);

  // Returns the `backend` sections. `config` is the one from the constructor.
  std::string render(const Config& config) const;
  // Adds the commands that give HAProxy the current endpoints of these Services. Returns false if a
  // backend lacks servers for some of them; HAProxy then needs a reload with a new object.
  bool update(const Services& services, const std::set<std::string>& changed,
              std::vector<std::string>& commands);

 private:
  using Slot = std::optional<network::Address>;
  struct Pool {
    std::string service;
    int32_t port = 0;
    size_t slots_max = 0;
    // The first is the fallback, which gets requests while all others count as down.
    std::vector<Slot> slots;
  };

  // Returns the fallback and the endpoints, or an empty list.
  std::vector<network::Address> wanted_by(const Pool& pool, const Services& services) const;

  uint32_t seed_;
  std::map<std::string, Pool> pools_;  // by the name of the action
};

}  // namespace shoal::haproxy
