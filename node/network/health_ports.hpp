#pragma once
// HealthPorts answers at the healthCheckNodePort of Services. Load balancers ask there whether this
// node has ready endpoints. Not thread safe.

#include <memory>

#include "node/network/rules/service_rules.hpp"

namespace shoal::network {

// Those who may create Services of the type LoadBalancer can fill it; a ResourceQuota limits them.
// Clients cannot fill a port, because a full server closes its anonymous connections.
inline constexpr size_t health_ports_max = 256;  // each has a thread

class HealthPorts {
 public:
  explicit HealthPorts(uint32_t node_ip) : node_ip_(node_ip) {}
  // A port that cannot be opened is logged once, and tried again by the next call.
  void update(const std::map<std::string, HealthCheck>& by_service);

 private:
  struct Port;
  const uint32_t node_ip_;
  std::map<uint16_t, std::shared_ptr<Port>> ports_;
};

}  // namespace shoal::network
