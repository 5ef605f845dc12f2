#pragma once
// Compares the wishes of a Service of type LoadBalancer with the pool and the nodes. Pure.

#include <set>
#include <string>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/service.hpp"
#include "storage/objects/view.hpp"

namespace shoal::routing {
struct Gateway;
}

namespace shoal::api {

// The ConfigMap in kube-system that has the pool.
inline constexpr const char* pool_config_name = "shoal-load-balancers";
inline constexpr const char* load_balancer_class = "shoal.dev/load-balancer";
// With these annotations, manifests for MetalLB, Cilium and kube-vip ask for a fixed address.
inline constexpr const char* kube_vip_annotation = "kube-vip.io/loadbalancerIPs";
inline constexpr const char* fixed_address_annotations[] = {
    "metallb.io/loadBalancerIPs", "metallb.universe.tf/loadBalancerIPs", "lbipam.cilium.io/ips",
    "io.cilium/lb-ipam-ips", kube_vip_annotation};

// Whether the Service has the type LoadBalancer, and no class of another controller.
bool needs_address(const core::Service& service);
// Returns the address that the annotations or spec.loadBalancerIP name; empty: any. Addresses of
// IPv6 count only if there is no other one. Returns `invalid` if they name several.
Result<std::string> requested_address(const core::Service& service);
// Whether the addresses of the nodes will not do for the Service.
bool needs_own_address(const core::Service& service);
// Sets the fields with which the Service of a Gateway asks for its address.
void ask_for_address(const routing::Gateway& gateway, core::Service& service);

// False for the value `none`, which leaves the Services without a class to another controller.
bool has_pool(const objects::Typed<core::ConfigMap>& config);
Result<std::vector<uint32_t>> read_pool(const core::ConfigMap& config);
// Whether the nodes leave it to another controller, if the Service needs an address.
// `has_config`: the pool is `none`.
bool has_other_controller(const objects::View& view, const core::Service& service, bool has_config);

// Each port has the form "80/TCP".
using PortSet = std::set<std::string>;
std::string port_text(int32_t number, std::string_view protocol);
// Returns the ports that the Node keeps from load balancers.
PortSet used_ports(const core::Node& node);
// Returns for what all nodes reserve the port, even while nothing listens there; null: it is free.
const char* reserved_for(const core::ServicePort& port);

}  // namespace shoal::api
