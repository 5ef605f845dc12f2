#include "actors/controllers/ingress/gateway.hpp"

#include <algorithm>

#include "actors/controllers/load_balancer/load_balancer.hpp"
#include "actors/routing/http_route.hpp"
#include "actors/routing/node_label.hpp"
#include "actors/routing/reuse.hpp"
#include "actors/routing/serving_nodes.hpp"
#include "actors/routing/table.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/discovery/discovery.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using json::Members;
using json::Value;
using objects::View;
using routing::Problem;

constexpr size_t addresses_max = 16;  // a limit of the Gateway API

// The names that the conformance suite uses, sorted.
constexpr const char* supported_features[] = {"GRPCRoute",
                                              "GRPCRouteNamedRouteRule",
                                              "Gateway",
                                              "GatewayHTTPListenerIsolation",
                                              "HTTPRoute",
                                              "HTTPRoute303RedirectStatusCode",
                                              "HTTPRoute307RedirectStatusCode",
                                              "HTTPRoute308RedirectStatusCode",
                                              "HTTPRouteBackendProtocolH2C",
                                              "HTTPRouteBackendProtocolWebSocket",
                                              "HTTPRouteBackendRequestHeaderModification",
                                              "HTTPRouteBackendTimeout",
                                              "HTTPRouteDestinationPortMatching",
                                              "HTTPRouteHostRewrite",
                                              "HTTPRouteMethodMatching",
                                              "HTTPRouteNamedRouteRule",
                                              "HTTPRoutePathRedirect",
                                              "HTTPRoutePathRewrite",
                                              "HTTPRoutePortRedirect",
                                              "HTTPRouteQueryParamMatching",
                                              "HTTPRouteRequestTimeout",
                                              "HTTPRouteResponseHeaderModification",
                                              "HTTPRouteSchemeRedirect",
                                              "ReferenceGrant"};

// Before version 1.4 of the Gateway API, the field is missing or has another type.
bool has_supported_features(const View& view) {
  const std::string group = routing::gateway_group;
  const auto definition =
      view.get<apiextensions::CustomResourceDefinition>("", "gatewayclasses." + group);
  const auto* version =
      definition ? definition->metadata.annotations.get(group + "/bundle-version") : nullptr;
  return version && version->starts_with("v1.") && std::atoi(version->c_str() + 3) >= 4;
}

// The definitions may be installed at any time. These stand-ins say which keys to watch.
schema::Kind stand_in(std::string_view name, std::string_view plural) {
  auto kind = custom::unknown_kind(name != "GatewayClass");
  kind.group = routing::gateway_group;
  kind.api_version = "gateway.networking.k8s.io/v1";
  kind.kind = name;
  kind.plural = plural;
  return kind;
}
struct StandIns {
  schema::Kind classes = stand_in("GatewayClass", "gatewayclasses");
  schema::Kind gateways = stand_in("Gateway", "gateways");
  schema::Kind routes = stand_in("HTTPRoute", "httproutes");
  schema::Kind grpc_routes = stand_in("GRPCRoute", "grpcroutes");
  schema::Kind grants = stand_in("ReferenceGrant", "referencegrants");
};
const StandIns& stand_ins() {
  static const StandIns all;
  return all;
}

// Returns the element whose member `key` has this value, after appending it if necessary.
Value& entry_in(json::Array& list, const std::string& key, const Value& value) {
  for (auto& each : list)
    if (at(each, key) == value) return each;
  return list.emplace_back(Members{{key, value}});
}

Problem foreign_host(const routing::Hosts& hosts, const routing::Parent& parent) {
  for (const auto& [listener, names] : parent.listeners)
    for (const auto& name : names)
      if (const auto owner = hosts.owner_of(name);
          !owner.empty() && owner != parent.gateway->namespace_)
        return {"HostnameConflict", "The host " + name + " belongs to another namespace"};
  return {};
}

class StatusWriter {
 public:
  StatusWriter(const View& view, const routing::Resource& object, WallTime now)
      : view_(view), object_(object), now_(now) {}

  void of_class(Value& status) const {
    const auto problem = routing::check_class(object_);
    if (!problem) return;
    require(status, "Accepted", *problem);
    if (*problem || !has_supported_features(view_)) return;
    json::Array features;
    for (const auto* name : supported_features) features.emplace_back(Members{{"name", name}});
    status.set("supportedFeatures", std::move(features));
  }

  void of_gateway(const std::string& id, Value& status) const {
    const auto table = routing::Table::of(view_);
    if (!table->hosts().gateways.contains(id)) return;
    const auto& gateway = table->hosts().gateways.at(id);
    const auto nodes = view_.derived<routing::ServingNodes>();
    json::Array before = list_at(status, "listeners"), listeners, addresses;
    size_t accepted = 0, served = 0;
    for (const auto& listener : gateway.listeners) {
      auto& entry = listeners.emplace_back(entry_in(before, "name", listener.name));
      entry.set("attachedRoutes", table->attached_routes(id, listener.name));
      served += of_listener(listener, *nodes, entry);
      accepted += !listener.rejected;
    }
    const std::string hint = "See the conditions of the listeners";
    if (gateway.rejected || accepted == listeners.size())
      require(status, "Accepted", gateway.rejected);
    else
      set(status, "Accepted", accepted > 0, {"ListenersNotValid", hint});
    std::vector<std::string> ips = nodes->published;
    Problem idle =
        served ? Problem() : Problem{ips.empty() ? "AddressNotAssigned" : "Invalid", hint};
    if (accepted && !gateway.service.empty())
      if (auto missing = own_address(gateway, ips)) idle = std::move(missing);
    require(status, "Programmed", idle);
    const std::string warning = table->hosts().shared_address_warning(id, gateway);
    flag(status, "shoal.dev/SharedAddress", !warning.empty(), {"NoAddressRequested", warning});
    for (const auto& ip : ips)
      if (accepted && addresses.size() < addresses_max)
        addresses.emplace_back(Members{{"type", "IPAddress"}, {"value", ip}});
    status.set("addresses", std::move(addresses));
    status.set("listeners", std::move(listeners));
  }

  void of_route(const routing::RouteKind& kind, Value& status) const {
    const auto& namespace_ = object_.metadata.namespace_;
    const auto spec = json::parse_or_null(object_.spec.text());
    const auto table = routing::Table::of(view_);
    const auto& before = list_at(status, "parents");
    json::Array own, next;
    for (const auto& each : before)
      (text_at(each, "controllerName") == routing::gateway_controller ? own : next).push_back(each);
    for (const auto& parent : routing::parents_of(view_, table->hosts(), spec, namespace_, kind)) {
      const auto& route = table->route(kind, namespace_ + "/" + object_.metadata.name);
      auto& entry = next.emplace_back(entry_in(own, "parentRef", parent.reference));
      entry.set("controllerName", routing::gateway_controller);
      const auto& rejected =
          parent.rejected || route.supported_rules ? parent.rejected : route.unsupported;
      require(entry, "Accepted", rejected);
      require(entry, "ResolvedRefs",
              route.unresolved ? route.unresolved : check_backends(route.rules));
      flag(entry, "PartiallyInvalid", route.unsupported && !rejected, route.unsupported);
      const auto conflict = foreign_host(table->hosts(), parent);
      flag(entry, "Conflicted", bool(conflict), conflict);
    }
    // Another controller may prefer another order.
    if (!std::ranges::is_permutation(before, next)) status.set("parents", std::move(next));
  }

 private:
  void set(Value& owner, const std::string& type, bool holds, const Problem& why) const {
    auto conditions = list_at(owner, "conditions");
    auto& condition = entry_in(conditions, "type", type);
    const char* status = holds ? "True" : "False";
    if (text_at(condition, "status") != status)
      condition.set("lastTransitionTime", api::Time::from_unix_ns(to_unix_ns(now_)).to_string());
    condition.set("status", status);
    condition.set("reason", why ? why.reason : type);
    condition.set("message", why.message);
    condition.set("observedGeneration", object_.metadata.generation);
    owner.set("conditions", std::move(conditions));
  }
  // Sets a condition that is true unless there is a problem.
  void require(Value& owner, const std::string& type, const Problem& problem) const {
    set(owner, type, !problem, problem);
  }
  // Sets a condition that is present only while it is true.
  void flag(Value& owner, const std::string& type, bool holds, const Problem& why) const {
    if (holds) return set(owner, type, true, why);
    auto conditions = list_at(owner, "conditions");
    std::erase_if(conditions, [&](const Value& each) { return text_at(each, "type") == type; });
    owner.set("conditions", std::move(conditions));
  }

  // Replaces `ips` with the address of the Gateway's Service.
  Problem own_address(const routing::Gateway& gateway, std::vector<std::string>& ips) const {
    const auto assigned = view_.derived<LoadBalancerAddresses>();
    ips.clear();
    if (const auto found = assigned->by_service.find(gateway.service);
        found != assigned->by_service.end())
      ips = {print_ipv4(found->second)};
    const std::string& wanted = gateway.wanted_address;
    if (!ips.empty() && (wanted.empty() || wanted == ips[0])) return {};
    return {wanted.empty() ? "AddressNotAssigned" : "AddressNotUsable",
            "The Service " + gateway.service + " has not got " +
                (wanted.empty() ? "an address" : wanted) +
                ". See its Events, and the pool in the ConfigMap kube-system/shoal-load-balancers"};
  }

  // Returns whether the listener is programmed.
  bool of_listener(const routing::Listener& listener, const routing::ServingNodes& nodes,
                   Value& status) const {
    const auto certificate = check_certificate(listener.certificate);
    Problem idle;
    if (!routing::ListenerPort{listener.secure, listener.port}.is_standard() &&
        !nodes.labels.contains(routing::port_label(listener.secure, listener.port)))
      idle = {"Pending", std::string("No ready node has this port in --gateway-") +
                             (listener.secure ? "https" : "http") + "-ports"};
    if (nodes.addresses.empty())
      idle = {"Pending", "No ready node has --listen-http or --listen-https"};
    if (const auto& cause = listener.rejected ? listener.rejected : certificate)
      idle = {"Invalid", cause.message};
    require(status, "Accepted", listener.rejected);
    require(status, "ResolvedRefs", certificate ? certificate : listener.other_kinds);
    require(status, "Programmed", idle);
    flag(status, "Conflicted", listener.rejected.reason == "HostnameConflict", listener.rejected);
    json::Array kinds;
    for (const auto kind : listener.kinds)
      kinds.emplace_back(Members{{"group", routing::gateway_group}, {"kind", std::string(kind)}});
    status.set("supportedKinds", std::move(kinds));
    return !idle;
  }

  Problem check_certificate(const routing::Reference& to) const {
    if (to.name.empty()) return to.problem;
    const auto secret = view_.get<core::Secret>(to.namespace_, to.name);
    if (!secret) return {"InvalidCertificateRef", "The Secret " + to.name + " does not exist"};
    for (const auto* key : {"tls.crt", "tls.key"})
      if (const auto* pem = secret->data.get(key); !pem || pem->find("-----BEGIN") == pem->npos)
        return {"InvalidCertificateRef", "The Secret " + to.name + " has no PEM text in " + key};
    return {};
  }

  Problem check_backends(const routing::Route& route) const {
    for (const auto& rule : route) {
      for (const auto& backend : rule.backends) {
        const auto& id = backend.service;
        const auto service =
            view_.get<core::Service>(id.substr(0, id.find('/')), id.substr(id.find('/') + 1));
        if (!service) return {"BackendNotFound", "The Service " + id + " does not exist"};
        if (service->spec.type == "ExternalName")
          return {"InvalidKind", "The Service " + id + " has the type ExternalName"};
        const auto port = std::ranges::find_if(service->spec.ports, [&](const auto& each) {
          return each.port == backend.port && each.protocol == "TCP";
        });
        if (port == service->spec.ports.end())
          return {"BackendNotFound",
                  "The Service " + id + " has no TCP port " + std::to_string(backend.port)};
        for (const auto* other : {"kubernetes.io/wss", "https"})
          if (port->appProtocol == other)
            return {"UnsupportedProtocol", "The Service " + id + " must accept HTTP without TLS"};
      }
    }
    return {};
  }

  const View& view_;
  const routing::Resource& object_;
  const WallTime now_;
};

// Adds the objects whose spec contains a text. A few too many do no harm.
void enqueue(const schema::Kind& kind, const std::string& text, const View& view,
             std::vector<ObjectName>& out) {
  for (const auto& each : routing::list_resources(view, kind.plural))
    if (each->spec.text().find(text) != std::string::npos)
      out.push_back({&kind, each->metadata.namespace_, each->metadata.name});
}

void enqueue_routes(const std::string& text, const View& view, std::vector<ObjectName>& out) {
  enqueue(stand_ins().routes, text, view, out);
  enqueue(stand_ins().grpc_routes, text, view, out);
}

bool is_irrelevant(const ObjectChange& seen) {
  return seen.before && seen.after && routing::same_for_routing(*seen.before, *seen.after);
}

void enqueue_gateways(const ObjectChange&, const View& view, std::vector<ObjectName>& out) {
  enqueue(stand_ins().gateways, "", view, out);
}

void enqueue_gateways_and_routes(const ObjectChange& seen, const View& view,
                                 std::vector<ObjectName>& out) {
  if (is_irrelevant(seen)) return;
  enqueue_gateways(seen, view, out);
  enqueue_routes("", view, out);
}

// A host's owner may have changed.
void enqueue_for_hosts(const ObjectChange& seen, const View& view, std::vector<ObjectName>& out) {
  if (is_irrelevant(seen)) return;
  enqueue_gateways(seen, view, out);
  enqueue_routes(R"("hostnames")", view, out);
}

void enqueue_for_address(const ObjectChange& seen, const View& view, std::vector<ObjectName>& out) {
  if (seen.metadata().name.starts_with(routing::gateway_service_prefix))
    enqueue_gateways(seen, view, out);
}

void enqueue_users(const ObjectChange& seen, const View& view, std::vector<ObjectName>& out) {
  if (is_irrelevant(seen)) return;
  const std::string name = '"' + seen.metadata().name + '"';
  if (seen.kind->plural == "secrets") return enqueue(stand_ins().gateways, name, view, out);
  enqueue_routes(name, view, out);
}

}  // namespace

std::vector<const schema::Kind*> GatewayController::primaries() {
  return {&stand_ins().classes, &stand_ins().gateways, &stand_ins().routes,
          &stand_ins().grpc_routes};
}

objects::Plan GatewayController::reconcile(const Observed& observed, const Inputs& inputs) {
  const auto& [view, name] = observed;
  const auto plural = name.kind->plural;
  const auto object = routing::get_resource(view, plural, name.namespace_, name.name);
  if (!object) return {};
  const auto before = json::parse_or_null(object->status.text());
  auto status = before;
  const StatusWriter writer(view, *object, inputs.now);
  if (plural == "gatewayclasses") writer.of_class(status);
  objects::Plan plan;
  if (plural == "gateways") {
    writer.of_gateway(name.path(), status);
    const auto hosts = routing::Hosts::of(view);
    const auto found = hosts->gateways.find(name.path());
    plan_gateway_service(view, *object, found == hosts->gateways.end() ? nullptr : &found->second,
                         plan);
    for (const auto& [why, refusal] : inputs.last.reasons)
      if (why == asking_for_address && refusal.code() != Code::conflict)
        plan.reports.push_back({true, "AddressNotAssigned", refusal.message()});
  }
  if (const auto* route = routing::find_route_kind(plural)) writer.of_route(*route, status);
  if (status == before) return plan;
  auto next = *object;
  next.status = api::Json::trusted(json::print(status));
  const auto kind = view.find_stored_kind(routing::gateway_group, plural);
  plan.units.push_back(objects::unit_of(
      objects::update_status_of(*kind, schema::Box::of(std::move(next))), "report what is served"));
  return plan;
}

std::vector<Watch> GatewayController::watches() {
  const auto& [classes, gateways, routes, grpc_routes, grants] = stand_ins();
  return {{&classes, enqueue_gateways_and_routes},
          {&grants, enqueue_gateways_and_routes},
          {&gateways, enqueue_for_hosts},
          {&gateways, enqueue_users},
          {&routes, enqueue_for_hosts},
          {&grpc_routes, enqueue_for_hosts},
          watch<core::Namespace>(enqueue_gateways_and_routes),
          watch<core::Service>(enqueue_users),
          watch<core::Service>(enqueue_for_address),
          watch<discovery::EndpointSlice>(enqueue_for_address),
          watch<core::Secret>(enqueue_users),
          watch<networking::Ingress>(enqueue_for_hosts),
          watch<networking::IngressClass>(enqueue_for_hosts),
          watch<core::Node>([](const ObjectChange& seen, const View& view, auto& out) {
            if (routing::serving_address(seen.before) != routing::serving_address(seen.after) ||
                routing::ingress_labels(seen.before) != routing::ingress_labels(seen.after))
              enqueue_gateways(seen, view, out);
          })};
}

}  // namespace shoal::controllers
