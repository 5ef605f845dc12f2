// The plugin HostOwnership, which Kubernetes does not have. The oldest object gets a
// host, so an update of an old object could otherwise take any host from another namespace. It also
// checks the limits of an Ingress, and warns of Gateways that share their addresses.
//
// A route gets a host through a listener without a host name. Concurrent updates of the route and
// of the Gateway could each pass on a view without the other one, and take a host together. Each
// therefore raises a counter, and requires that the counter of the other side has not changed.

#include <limits>

#include "actors/api/writes/admission/plugins.hpp"
#include "actors/routing/hosts.hpp"
#include "actors/routing/reuse.hpp"
#include "actors/routing/serving_nodes.hpp"
#include "schema/kinds/common/obstacle.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::api {
namespace {

Status check_served_ingress(AdmissionRequest& request) {
  const auto& ingress = request.object->as<networking::Ingress>();
  const std::string limit = routing::exceeded_limit(ingress.spec);
  if (limit.empty()) return {};
  routing::Hosts alone;
  alone.add(request.view, *request.object);
  if (alone.ingresses.empty() || !request.view.derived<routing::ServingNodes>()->exist) return {};
  // The finalizers of a stored Ingress must remain removable.
  const bool keeps_spec =
      request.old && request.old->as<networking::Ingress>().spec == ingress.spec;
  if (!keeps_spec) return refuse(request, limit + "; split it into several Ingresses");
  const Obstacle closed{fails_as_written, "spec",
                        "all requests for this Ingress get status 503, because " + limit,
                        "Split it into several Ingresses"};
  request.planned.warnings.push_back(closed.warning());
  return {};
}

void warn_of_shared_address(AdmissionRequest& request) {
  const auto& object = request.object->as<routing::Resource>();
  const auto gateway = routing::read_gateway(request.view, object);
  if (!gateway) return;
  const std::string id = std::string(request.namespace_) + "/" + object.metadata.name;
  auto warning = routing::Hosts::of(request.view)->shared_address_warning(id, *gateway);
  if (!warning.empty()) request.planned.warnings.push_back(std::move(warning));
}

// The counters belong to the namespace of the Gateway. Any tenant can name a Gateway in a route, so
// the routes of other namespaces have their own counter, which only shared listeners depend on.
constexpr const char *gateway_updates = "hosts/gateways/", *route_updates = "hosts/routes/",
                     *guest_updates = "hosts/guests/";

// This is a precondition, so that it also applies to later updates in the same transaction.
void raise_counter(AdmissionRequest& request, const std::string& counter) {
  request.planned.transaction.preconditions.push_back(
      log::precondition::Counter{counter, 1, std::numeric_limits<int64_t>::max()});
}

// Decides which routes get hosts through a listener without a host name, and since when.
struct OpenListener {
  routing::HostPrecedence since;
  std::string name;
  int64_t port = 0;
  std::set<std::string_view> kinds;
  bool is_shared = false;
  auto operator<=>(const OpenListener&) const = default;
};

std::set<OpenListener> open_listeners(const objects::View& view, const routing::Resource& object) {
  std::set<OpenListener> all;
  if (const auto gateway = routing::read_gateway(view, object))
    for (const auto& each : gateway->listeners)
      if (each.host.empty() && !each.rejected)
        all.insert({gateway->since, each.name, each.port, each.kinds, each.routes_from != "Same"});
  return all;
}

void exclude_route_updates(AdmissionRequest& request, const routing::Resource& before,
                           const routing::Resource& after) {
  auto added = open_listeners(request.view, after);
  // Reading a quarantined object would crash the update that repairs it.
  if (!objects::Quarantine(request.view, routing::hosts_component)
           .skips(routing::routing_key("gateways", before.metadata)))
    for (const auto& each : open_listeners(request.view, before)) added.erase(each);
  if (added.empty()) return;
  const std::string& namespace_ = after.metadata.namespace_;
  require_unchanged(request, counter_of(route_updates, namespace_));
  if (std::ranges::any_of(added, &OpenListener::is_shared))
    require_unchanged(request, counter_of(guest_updates, namespace_));
  raise_counter(request, counter_of(gateway_updates, namespace_));
}

// A Gateway that does not exist yet needs no counter, because it will be newer than all hosts.
void exclude_gateway_updates(AdmissionRequest& request, const routing::Resource& route) {
  const auto spec = json::parse_or_null(route.spec.text());
  const auto hosts = routing::Hosts::of(request.view);
  std::set<std::string> owners, parents;
  for (const auto& each : list_at(spec, "hostnames")) {
    const std::string name(each.text_or_empty());
    owners.insert(name.starts_with('*') ? "*" : hosts->owner_of(name));  // "*": possibly any
  }
  owners.erase("");
  for (const auto& to : list_at(spec, "parentRefs")) {
    const auto namespace_ = text_at(to, "namespace", route.metadata.namespace_);
    const bool has_foreign_host = owners.size() > owners.count(namespace_);
    if (has_foreign_host &&
        routing::get_resource(request.view, "gateways", namespace_, text_at(to, "name")))
      parents.insert(namespace_);
  }
  for (const auto& namespace_ : parents) {
    require_unchanged(request, counter_of(gateway_updates, namespace_));
    const bool is_guest = namespace_ != route.metadata.namespace_;
    raise_counter(request, counter_of(is_guest ? guest_updates : route_updates, namespace_));
  }
}

void exclude_concurrent_updates(AdmissionRequest& request) {
  if (!request.object->is<routing::Resource>()) return;
  const auto& before = request.old->as<routing::Resource>();
  const auto& after = request.object->as<routing::Resource>();
  if (before.spec.text() == after.spec.text()) return;
  if (request.kind.plural == "gateways")
    exclude_route_updates(request, before, after);
  else
    exclude_gateway_updates(request, after);
}

}  // namespace

bool has_hosts(const schema::Kind& kind) {
  if (kind.group == "networking.k8s.io") return kind.plural == "ingresses";
  return kind.group == routing::gateway_group &&
         (kind.plural == "gateways" || routing::find_route_kind(kind.plural));
}

Status check_host_ownership(AdmissionRequest& request) {
  const auto& kind = request.kind;
  if (!has_hosts(kind)) return {};
  if (request.object && request.subresource.empty()) {
    if (kind.plural == "ingresses") SHOAL_TRY(check_served_ingress(request));
    if (kind.plural == "gateways") warn_of_shared_address(request);
  }
  if (request.action != Action::update) return {};
  // A status update can change annotations, and with them the class of an Ingress.
  if (!request.subresource.empty() && request.subresource != "status") return {};
  exclude_concurrent_updates(request);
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
