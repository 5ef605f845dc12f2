#pragma once
// Servers assigns actions to HAProxy's backends, and endpoints to their servers. A backend has more
// servers than endpoints, so that commands of the runtime API can add some. Servers that
// `add server` creates lack options that failover needs. A process with routes also has spare
// backends for new shared actions. Pure.

#include <optional>

#include "node/network/ingress/haproxy/config.hpp"

namespace shoal::haproxy {

class Servers {
 public:
  // A backend with too many endpoints gets a subset. `seed` makes nodes choose different subsets.
  Servers(const Config& config, const Services& services, uint32_t seed);

  // Returns the `backend` sections. `config` is the one from the constructor.
  std::string render(const Config& config) const;
  // Adds the commands that give HAProxy the current endpoints of these Services. Returns false if a
  // backend has begun to lack servers for some of them; place() may then find a larger one.
  bool update(const Services& services, const std::set<std::string>& changed,
              std::vector<std::string>& commands);

  // Gives spares to the shared actions that are new or have outgrown their backends, and adds the
  // commands that fill them. Returns false if an action still lacks a backend or servers.
  bool place(const Config& config, const Services& services, std::vector<std::string>& commands);

  // Returns null if the process has no backend for the action.
  const std::string* backend_of(const std::string& action) const;
  std::set<std::string> services() const;  // of all backends

 private:
  using Slot = std::optional<network::Address>;
  struct Pool {
    std::string service;
    int32_t port = 0;
    size_t slots_max = 0;
    // The first is the fallback, which gets requests while all others count as down.
    std::vector<Slot> slots;
    bool is_short = false;  // it has fewer slots than endpoints
  };

  // Returns the fallback and the endpoints, or an empty list.
  std::vector<network::Address> wanted_by(const Pool& pool, const Services& services) const;
  void fill(const std::string& backend, Pool& pool, const Services& services,
            std::vector<std::string>& commands) const;
  bool has_enough_servers(const std::string& action) const;

  uint32_t seed_;
  // The unused spares of each shape. A spare is given away only once, because it may keep
  // connections to the endpoints of its first Service.
  std::vector<size_t> spares_;
  std::map<std::string, std::string> backends_;  // by the name of the action
  // By the name of the backend. One that is no longer used still gets endpoints, for its retries.
  std::map<std::string, Pool> pools_;
};

}  // namespace shoal::haproxy
