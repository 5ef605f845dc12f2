#include "actors/controllers/ingress/gateway.hpp"

#include <algorithm>

#include "actors/api/writes/obstacles/load_balancer_rules.hpp"
#include "actors/controllers/endpoint_slice/service_pods.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/routing/serving_nodes.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/discovery/discovery.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

std::vector<int32_t> accepted_ports_of(const routing::Gateway& gateway) {
  std::set<int32_t> ports;
  for (const auto& listener : gateway.listeners)
    if (!listener.rejected) ports.insert(int32_t(listener.port));
  return {ports.begin(), ports.end()};
}

void describe_gateway_service(const routing::Gateway& gateway, core::Service& service) {
  api::ask_for_address(gateway, service);
  auto& spec = service.spec;
  spec.externalTrafficPolicy = "Local";
  spec.allocateLoadBalancerNodePorts = false;
  const auto ports = accepted_ports_of(gateway);
  if (std::ranges::equal(spec.ports, ports, {}, &core::ServicePort::port)) return;
  spec.ports.clear();
  for (const int32_t number : ports) {
    auto& port = spec.ports.emplace_back();
    port.name = "port-" + std::to_string(number);
    port.port = number;
  }
}

void describe_gateway_slice(const routing::ServingNodes& nodes, discovery::EndpointSlice& slice) {
  slice.metadata.labels[slice_names::service_name] = slice.metadata.name;
  slice.metadata.labels[slice_names::managed_by] = "gateway.shoal.dev";
  slice.addressType = "IPv4";
  slice.endpoints.clear();
  for (size_t i = 0; i < nodes.names.size(); ++i) {
    auto& endpoint = slice.endpoints.emplace_back();
    endpoint.addresses = {nodes.addresses[i]};
    endpoint.conditions.ready = true;
    endpoint.nodeName = nodes.names[i];
  }
}

// Leaves an object with the same name alone if the Gateway does not own it.
template <class T>
void plan_gateway_part(const objects::View& view, const meta::ObjectMeta& owner, bool is_wanted,
                       const std::function<void(T&)>& describe, objects::Plan& plan) {
  const std::string name = routing::gateway_service_name(owner.name);
  const auto stored = view.get<T>(owner.namespace_, name);
  if (stored ? !controlled_by(stored->metadata, owner.uid) : !is_wanted) return;
  if (!is_wanted)
    return plan.units.push_back(
        objects::unit_of(objects::remove_of(*stored), "release the address"));
  T next = stored ? *stored : T();
  if (!stored) {
    next.metadata.namespace_ = owner.namespace_;
    next.metadata.name = name;
    next.metadata.ownerReferences = {
        controller_reference(*view.find_stored_kind(routing::gateway_group, "gateways"), owner)};
  }
  describe(next);
  if (stored && next == *stored) return;
  plan.units.push_back(objects::unit_of(
      stored ? objects::update_of(std::move(next)) : objects::create_of(std::move(next)),
      asking_for_address));
}

}  // namespace

void plan_gateway_service(const objects::View& view, const routing::Resource& object,
                          const routing::Gateway* gateway, objects::Plan& plan) {
  if (is_terminating(object.metadata)) return;  // the garbage collector deletes both
  const bool is_wanted =
      gateway && !gateway->service.empty() && !accepted_ports_of(*gateway).empty();
  plan_gateway_part<core::Service>(
      view, object.metadata, is_wanted,
      [&](core::Service& service) { describe_gateway_service(*gateway, service); }, plan);
  plan_gateway_part<discovery::EndpointSlice>(
      view, object.metadata, is_wanted,
      [&](discovery::EndpointSlice& slice) {
        describe_gateway_slice(*view.derived<routing::ServingNodes>(), slice);
      },
      plan);
}

}  // namespace shoal::controllers
