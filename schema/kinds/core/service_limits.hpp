#pragma once
// The limits of Services: the range of node ports, and the number of network rules.
// Every node needs rules for each combination of a Service's ports, addresses and endpoints. Pure.

#include <algorithm>
#include <cstdint>

#include "schema/kinds/core/service.hpp"

namespace shoal::core {

inline constexpr size_t service_combinations_max = 50'000;

// Returns the combinations that each endpoint or source range adds. The Service itself counts as
// one more endpoint.
inline size_t combinations_per_endpoint(const Service& service) {
  const auto& spec = service.spec;
  const auto& entries = service.status.loadBalancer.ingress;
  // For entries with the mode Proxy, a node has rules only at its own addresses.
  const auto proxies = size_t(std::ranges::count(entries, "Proxy", &LoadBalancerIngress::ipMode));
  const size_t balanced = entries.size() - proxies + std::min<size_t>(proxies, 3);
  const size_t addresses =
      (spec.type == "ClusterIP" ? 1 : 2) +  // the cluster IP, and the address for node ports
      spec.externalIPs.size() + std::max<size_t>(balanced, spec.type == "LoadBalancer");
  // With session affinity, each needs a set and two rules instead of an element of a map.
  return spec.ports.size() * addresses * (spec.sessionAffinity == "ClientIP" ? 10 : 1);
}

}  // namespace shoal::core

namespace shoal {

// The range of node ports, which is the default range of Kubernetes.
inline constexpr int32_t node_port_first = 30000, node_port_last = 32767;

}  // namespace shoal
