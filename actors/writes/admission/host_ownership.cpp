// The plugin HostOwnership, which Kubernetes does not have. The oldest object gets a
// host, so an update of an old object could otherwise take any host from another namespace.

#include "actors/routing/hosts.hpp"
#include "actors/routing/serving_nodes.hpp"
#include "actors/writes/admission/plugins.hpp"

namespace shoal::api {

Status check_host_ownership(AdmissionRequest& request) {
  const auto& kind = request.kind;
  const bool has_hosts = (kind.plural == "ingresses" && kind.group == "networking.k8s.io") ||
                         ((kind.plural == "gateways" || kind.plural == "httproutes") &&
                          kind.group == routing::gateway_group);
  if (!has_hosts || request.action != Action::update) return {};
  // A status update can change annotations, and with them the class of an Ingress.
  if (!request.subresource.empty() && request.subresource != "status") return {};
  const auto host =
      routing::contested_host(request.view, kind.plural, *request.old, *request.object);
  // Other ingress controllers may let namespaces share a host.
  if (host.empty() || !request.view.derived<routing::ServingNodes>()->exist) return {};
  return refuse(request, "the host " + host + " overlaps with a host of another namespace");
}

}  // namespace shoal::api
