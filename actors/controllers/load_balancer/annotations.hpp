#pragma once
// Reads the annotations with which manifests for MetalLB, Cilium and kube-vip ask for a fixed or a
// shared address. Pure.

#include "schema/base/result.hpp"
#include "schema/kinds/core/service.hpp"

namespace shoal::controllers {

// Returns the address that the annotations or spec.loadBalancerIP name; empty: any. Addresses of
// IPv6 count only if there is no other one. Returns `invalid` if they name several.
Result<std::string> requested_address(const core::Service& service);

// Services with the same key want to share an address. Empty: the Service shares with none.
std::string sharing_key(const core::Service& service);

// Whether both Services are in one namespace, have the same key and different ports, and can be
// served by the same nodes. A key is no secret, so it must not let another namespace in.
bool can_share_address(const core::Service& one, const core::Service& other);

// Whether the Service asks to share its address with other namespaces, which has no effect.
bool asks_to_share_across_namespaces(const core::Service& service);

}  // namespace shoal::controllers
