// The plugin HostOwnership, which Kubernetes does not have. The oldest object gets a
// host, so an update of an old object could otherwise take any host from another namespace. It also
// warns of annotations that close an Ingress.

#include "actors/routing/annotations.hpp"
#include "actors/routing/hosts.hpp"
#include "actors/routing/serving_nodes.hpp"
#include "actors/writes/admission/plugins.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

void warn_of_closed_routes(AdmissionRequest& request) {
  const auto& metadata = objects::metadata_of(request.kind, *request.object);
  const auto annotations = routing::read_annotations(metadata);
  if (annotations.closed_because.empty()) return;
  routing::Hosts alone;
  alone.add(request.view, *request.object);
  if (alone.ingresses.empty() || !request.view.derived<routing::ServingNodes>()->exist) return;
  request.planned.warnings.push_back("all requests for this Ingress get status 503, because " +
                                     annotations.closed_because[0]);
}

}  // namespace

Status check_host_ownership(AdmissionRequest& request) {
  const auto& kind = request.kind;
  const bool has_hosts = (kind.plural == "ingresses" && kind.group == "networking.k8s.io") ||
                         ((kind.plural == "gateways" || routing::find_route_kind(kind.plural)) &&
                          kind.group == routing::gateway_group);
  if (has_hosts && kind.plural == "ingresses" && request.object && request.subresource.empty())
    warn_of_closed_routes(request);
  if (!has_hosts || request.action != Action::update) return {};
  // A status update can change annotations, and with them the class of an Ingress.
  if (!request.subresource.empty() && request.subresource != "status") return {};
  const auto host =
      routing::contested_host(request.view, kind.plural, *request.old, *request.object);
  // Other ingress controllers may let namespaces share a host.
  if (host.empty() || !request.view.derived<routing::ServingNodes>()->exist) return {};
  if (host == routing::any_host)
    return refuse(request,
                  "an HTTPS listener without a hostname would replace the default certificate of "
                  "another namespace; give it a hostname, or put it into a new Gateway");
  return refuse(request, "the host " + host + " overlaps with a host of another namespace");
}

}  // namespace shoal::api
