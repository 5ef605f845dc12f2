#pragma once
// Reads the rules of all Ingresses that shoal serves. Pure.

#include "actors/routing/hosts.hpp"

namespace shoal::routing {

// Routes with the namespace that each is attributed to, the oldest first.
using Routes = std::vector<std::pair<std::string, std::shared_ptr<const Route>>>;

// Messages for the author of an Ingress.
struct IngressReport {
  std::vector<std::string> ignored, closed;
  std::optional<BasicAuth> basic_auth;  // its Secret has not been checked
};

struct IngressRoutes {
  std::map<std::string, Routes> by_host;
  // For each host, the namespaces whose Ingress rules could not all be read. Their routes, and
  // those of their Gateways, must not get the host's requests either.
  std::map<std::string, std::set<std::string>> closed_by_host;
  std::map<std::string, IngressReport> reports;  // by namespace/name; only those with content
};

IngressRoutes read_ingress_routes(const objects::View& view, const Hosts& hosts,
                                  Patterns& patterns);

}  // namespace shoal::routing
