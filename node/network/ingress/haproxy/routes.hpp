#pragma once
// Routes is the state of the maps and backends of one HAProxy process. It fits a new Config into
// the sections and lines that the process has; see docs/internals/ingress.md. Pure.

#include "node/network/ingress/haproxy/maps.hpp"
#include "node/network/ingress/haproxy/servers.hpp"

namespace shoal::haproxy {

struct RouteChange {
  std::vector<std::string> server_commands;  // must be sent first
  std::vector<std::string> map_requests;     // see Maps::replace()
  // The process lacks a backend, servers or lines. If the commands are sent anyway, the paths of
  // the rules that it cannot serve answer 503.
  bool needs_reload = false;
};

class Routes {
 public:
  Routes(const Config& config, const Services& services, uint32_t seed);  // for a new process

  // Returns all files of the new process except for its certificates and challenges. `config` is
  // the one from the constructor, and `binds` come from bind_lines().
  std::map<std::string, std::string> files(const Config& config, const std::string& binds) const;
  // Returns the commands that apply `config`. Afterwards, this object assumes that the process has
  // executed them.
  RouteChange change(const Config& config, const Services& services);

  Servers& servers() { return servers_; }

 private:
  Servers servers_;
  LineGroups groups_;
  Maps maps_;
};

}  // namespace shoal::haproxy
