#pragma once
// The objects that every cluster has from its first start: the system namespaces, the CA
// certificate that pods use to verify the API server, and the Service `kubernetes` with the
// addresses of the API servers. The plan contains what is missing or has changed. The leader
// carries it out at its start and whenever a node joins or leaves. Pure.

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "actors/api/writes/registry/service_ranges.hpp"
#include "schema/base/result.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

using ConfigEntries = std::map<std::string, std::string>;
// Returns the data that a ConfigMap should have, given the data that it has.
using CompleteEntries = std::function<Result<ConfigEntries>(ConfigEntries)>;

struct ApiServers {
  std::vector<std::string> addresses;  // IPv4; if empty, the endpoints are not changed
  int32_t port = 6443;
  Ipv4Range service_range = api::default_service_range;  // for a new cluster
  std::string root_certificate;                          // PEM; if empty, it is not published
  // Tells aggregated API servers whom to trust. If empty, the ConfigMap is not written.
  CompleteEntries extension_authentication = {};
  bool serves_dns = false;  // nodes are name servers, so the cluster gets the Service `kube-dns`
};

objects::Plan plan_bootstrap(const objects::View& view, const ApiServers& servers);

}  // namespace shoal::controllers
