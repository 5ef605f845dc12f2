#pragma once
// Routes is the state of the maps and backends of one HAProxy process. It fits a new Config into
// the sections and lines that the process has, and tells whose changes need more than these; see
// docs/internals/ingress.md. Pure.

#include "node/ingress/config/maps.hpp"
#include "node/ingress/config/servers.hpp"

namespace shoal::haproxy {

struct RouteChange {
  std::vector<std::string> server_commands;  // come first
  std::vector<std::string> map_requests;     // see Maps::replace()
  // The namespaces whose changes need a reload, and the special payers of pacing.hpp.
  std::set<std::string> payers;
  std::map<std::string, ClosedObject> waiting;  // an object that needs it, by namespace
};

class KnownRules;
struct LineGroups;
struct ServedSite;
using ServedHosts = std::map<HostKey, std::shared_ptr<const ServedSite>>;

class Routes {
 public:
  // For a new process. `spares` are those of its predecessor.
  Routes(const Config& config, const Services& services, uint32_t seed, const Spares& spares = {});

  // Returns all files of the new process except for its certificates and challenges. `config` is
  // the one from the constructor.
  std::map<std::string, std::string> files(const Config& config) const;
  // Afterwards, the object describes a process that has carried out the result.
  RouteChange change(const Config& config, const Services& services);

  Servers& servers() { return servers_; }

 private:
  Servers servers_;
  std::shared_ptr<const LineGroups> groups_;
  std::shared_ptr<const KnownRules> rules_;
  ServedHosts hosts_;
  Maps maps_;
};

}  // namespace shoal::haproxy
