// The obstacles of Ingresses, Gateways and Services.

#include <fmt/format.h>

#include "actors/api/writes/obstacles/load_balancer_rules.hpp"
#include "actors/api/writes/obstacles/obstacles.hpp"
#include "actors/routing/annotations.hpp"
#include "actors/routing/hosts.hpp"
#include "actors/routing/node_label.hpp"
#include "actors/routing/serving_nodes.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::api {
namespace {

constexpr const char* pool_place = "the ConfigMap kube-system/shoal-load-balancers";

void examine_annotations(const meta::ObjectMeta& ingress, Findings& findings) {
  const auto annotations = routing::read_annotations(ingress);
  for (const auto& [key, why] : annotations.closed_because)
    findings.obstacles.push_back(
        {fails_as_written, annotation_field(key),
         "all requests for this Ingress get status 503, because the annotation " + why,
         "Correct or remove it"});
  if (annotations.canary)
    findings.obstacles.push_back({fails_as_written, annotation_field(annotations.canary_key),
                                  "a canary Ingress gets no requests",
                                  "Use the weights of an HTTPRoute instead"});
  for (const auto& key : annotations.ignored) {
    const auto instead = routing::replacement_for(key, *ingress.annotations.get(key));
    if (instead.empty())
      findings.notes.push_back(annotation_field(key) + ": has no effect with shoal's Ingress");
    else
      findings.obstacles.push_back({fails_as_written, annotation_field(key),
                                    "shoal ignores it, so requests do not go where it says",
                                    "Replace it with " + std::string(instead)});
  }
}

// Returns the field that names `address`, or with an empty one, the first that names any.
std::string address_field(const core::Service& service, const std::string& address) {
  if (service.metadata.labels.contains(routing::gateway_service_label)) return "spec.addresses";
  for (const char* key : fixed_address_annotations)
    if (const auto* text = service.metadata.annotations.get(key);
        text && text->find(address) != text->npos)
      return annotation_field(key);
  return "spec.loadBalancerIP";
}

// `pool` is null if the cluster has none.
std::optional<Obstacle> address_obstacle(const core::Service& service,
                                         const core::ConfigMap* pool) {
  const auto asked = requested_address(service);
  const std::string field = address_field(service, asked.ok() ? *asked : "");
  if (!asked.ok())
    return Obstacle{fails_as_written, field, "it asks for several IPv4 addresses", "Keep only one"};
  if (!asked->empty() && !parse_ipv4(*asked))
    return Obstacle{fails_as_written, field,
                    "load balancers have only IPv4 addresses, and " + *asked + " is none",
                    "Remove it, or set it to an IPv4 address of the pool"};
  if (!pool) {
    if (!needs_own_address(service)) return std::nullopt;
    return Obstacle{fails_in_this_cluster, field,
                    "it asks for an address of its own, but the cluster has no pool",
                    fmt::format("Create {}, or remove the field to use the addresses of the nodes",
                                pool_place)};
  }
  const auto addresses = read_pool(*pool);
  if (!addresses.ok())
    return Obstacle{fails_in_this_cluster, asked->empty() ? "spec.type" : field,
                    "the pool of addresses is not valid",
                    fmt::format("Correct the key addresses of {}", pool_place)};
  if (asked->empty() || std::ranges::count(*addresses, *parse_ipv4(*asked)) > 0)
    return std::nullopt;
  return Obstacle{
      fails_as_written, field, "the address " + *asked + " is not in the pool",
      fmt::format("Remove it to get any address of the pool, or add it to {}", pool_place)};
}

// Returns the ports that each node which serves load balancers needs for itself.
PortSet ports_used_everywhere(const objects::View& view) {
  std::optional<PortSet> common;
  for (const auto& node : view.list<core::Node>("")) {
    if (!node->metadata.annotations.contains(cluster::used_ports_annotation)) continue;
    const PortSet used = used_ports(*node);
    if (!common) common = used;
    std::erase_if(*common, [&](const std::string& port) { return !used.contains(port); });
  }
  return common.value_or(PortSet());
}

void examine_ports_at_nodes(const objects::View& view, const core::Service& service,
                            Findings& findings) {
  const PortSet used = ports_used_everywhere(view);
  for (size_t i = 0; i < service.spec.ports.size(); ++i) {
    const auto& port = service.spec.ports[i];
    const std::string name = port_text(port.port, port.protocol);
    const char* user = reserved_for(port);
    if (!user && !used.contains(name)) continue;
    findings.obstacles.push_back(
        {fails_in_this_cluster, fmt::format("spec.ports[{}].port", i),
         fmt::format("there is no pool of addresses, and the nodes need port {} for {}", name,
                     user ? user : "the Ingress or another program"),
         fmt::format("Use another port, or create {}", pool_place)});
  }
}

}  // namespace

Findings examine_ingress(const objects::View& view, const networking::Ingress& ingress) {
  Findings findings;
  const bool is_annotated = ingress.metadata.annotations.contains(routing::class_annotation);
  const std::string name = routing::class_of(ingress);
  if (!routing::serves_class(view, name)) {
    if (view.get<networking::IngressClass>("", name)) return {};
    findings.obstacles.push_back(
        {fails_as_written,
         is_annotated ? annotation_field(routing::class_annotation) : "spec.ingressClassName",
         "the IngressClass " + name + " does not exist", "Set it to shoal"});
  }
  // If the nodes serve no Ingresses, another controller may take those without a class.
  if (!is_annotated && !ingress.spec.ingressClassName &&
      !view.derived<routing::ServingNodes>()->exist && !view.list<core::Node>("").empty())
    return findings;
  examine_annotations(ingress.metadata, findings);
  return findings;
}

Findings examine_gateway(const objects::View& view, const custom::CustomResource& object) {
  const std::string name =
      json::text_at(json::parse_or_null(object.spec.text()), "gatewayClassName");
  if (!routing::get_resource(view, "gatewayclasses", "", name)) {
    std::string remedy =
        fmt::format("Create it with the controllerName {}", routing::gateway_controller);
    for (const auto& each : routing::list_resources(view, "gatewayclasses"))
      if (routing::check_class(*each)) remedy = "Set it to " + each->metadata.name;
    return {{{fails_as_written, "spec.gatewayClassName",
              "the GatewayClass " + name + " does not exist", remedy}}};
  }
  const auto gateway = routing::read_gateway(view, object);
  if (!gateway || gateway->service.empty()) return {};
  core::Service service;
  ask_for_address(*gateway, service);
  return examine_service(view, service);
}

Findings examine_service(const objects::View& view, const core::Service& service) {
  Findings findings;
  if (service.spec.type != "LoadBalancer") return findings;
  if (!needs_address(service)) {
    findings.notes.push_back(
        fmt::format("spec.loadBalancerClass: shoal serves only the class {}, so the Service gets "
                    "an address only if another controller serves {}",
                    load_balancer_class, *service.spec.loadBalancerClass));
    return findings;
  }
  const auto config = view.get<core::ConfigMap>("kube-system", pool_config_name);
  const auto* pool = has_pool(config) ? &*config : nullptr;
  if (!pool && has_other_controller(view, service, bool(config))) return findings;
  if (auto obstacle = address_obstacle(service, pool))
    findings.obstacles.push_back(std::move(*obstacle));
  if (!pool) examine_ports_at_nodes(view, service, findings);
  return findings;
}

}  // namespace shoal::api
