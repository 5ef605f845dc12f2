#include "actors/api/writes/registry/node_ports.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "actors/api/writes/registry/service_ip.hpp"
#include "actors/api/writes/registry/write.hpp"
#include "schema/base/random.hpp"
#include "schema/kinds/core/service_limits.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view port_pool = "nodeport";
// The first ports are assigned only on request, so requests for specific ports are less likely to
// fail.
constexpr int32_t reserved_ports = 86;

bool balances(const core::Service& service) {
  return service.spec.type == "LoadBalancer";
}

bool may_have_node_ports(const core::Service& service) {
  return service.spec.type == "NodePort" || balances(service);
}

// Otherwise, the Service has only the node ports that it names.
bool gets_node_ports(const core::Service& service) {
  return service.spec.type == "NodePort" ||
         (balances(service) && service.spec.allocateLoadBalancerNodePorts.value_or(true));
}

// External load balancers query this port to find nodes that have endpoints of the Service.
bool has_health_port(const core::Service& service) {
  return balances(service) && service.spec.externalTrafficPolicy == "Local";
}

std::set<int32_t> ports_of(const core::Service& service) {
  std::set<int32_t> ports;
  for (const auto& port : service.spec.ports) ports.insert(port.nodePort);
  ports.insert(service.spec.healthCheckNodePort);
  ports.erase(0);
  return ports;
}

Status refused(const core::Service& service, std::string field, int32_t port,
               std::string_view why) {
  const auto& kind = objects::View::kind_of<core::Service>();
  return invalid(resource_name(kind), service.metadata.name,
                 {field_invalid(std::move(field), std::to_string(port), why)});
}

// Allocates several ports for one write. Considers ports in use in the stored state and ports
// allocated before.
struct Pool {
  const objects::View& view;
  std::optional<Random> random;  // not in a dry run
  std::string holder;
  std::set<int32_t> given;  // one Service may use the same port for several protocols

  bool is_free(int32_t port) const {
    auto other = view.snapshot().claim_holder(port_pool, std::to_string(port));
    return other.empty() || other == holder;
  }
  // Returns a free port, or 0 if there is none. The search starts at a random port, so that API
  // servers rarely choose the same one at the same time.
  int32_t choose() {
    constexpr int32_t first = node_port_first + reserved_ports;
    constexpr int32_t size = node_port_last - first + 1;
    auto at = static_cast<int32_t>(random->below(static_cast<uint64_t>(size)));
    for (int32_t probe = 0; probe < size; ++probe) {
      int32_t port = first + (at + probe) % size;
      if (given.contains(port)) continue;
      if (!view.snapshot().claim_holder(port_pool, std::to_string(port)).empty()) continue;
      return port;
    }
    return 0;
  }
};

Status give(Pool& from, const core::Service& service, const std::string& field, int32_t& port) {
  if (port == 0 && !from.random) {
    port = from.given.empty() ? node_port_last + 2 : *from.given.rbegin() + 1;
    from.given.insert(port);
    return {};
  }
  if (port == 0) port = from.choose();
  if (port == 0) return {Code::internal, "failed to allocate a nodePort: range is full"};
  if (port < node_port_first || port > node_port_last)
    return refused(service, field, port,
                   "provided port is not in the valid range. The range of valid ports is "
                   "30000-32767");
  if (!from.is_free(port))
    return refused(service, field, port, "provided port is already allocated");
  from.given.insert(port);
  return {};
}

// Ports without a nodePort in an update keep that of the port with the same name.
void keep_ports(const core::Service& old, core::Service& service) {
  const auto asked = ports_of(service);
  for (auto& port : service.spec.ports) {
    if (port.nodePort != 0) continue;
    const auto same = std::ranges::find(old.spec.ports, port.name, &core::ServicePort::name);
    if (same != old.spec.ports.end() && !asked.contains(same->nodePort))
      port.nodePort = same->nodePort;
  }
  if (has_health_port(service) && service.spec.healthCheckNodePort == 0)
    service.spec.healthCheckNodePort = old.spec.healthCheckNodePort;
}

// Clears node ports that the Service's new type does not use, except those that this write has set.
void drop_ports(const core::Service& old, core::Service& service) {
  auto had = ports_of(old);
  for (auto& port : service.spec.ports) {
    if (had.contains(port.nodePort)) port.nodePort = 0;
  }
}

}  // namespace

Status allocate_node_ports(const objects::View& view, AllocationSeed seed, const core::Service* old,
                           core::Service& service, log::Transaction& transaction) {
  Pool from{view, seed ? std::optional(Random(*seed)) : std::nullopt, claim_holder(service), {}};
  const bool allowed = may_have_node_ports(service), wanted = gets_node_ports(service);
  if (old && wanted) keep_ports(*old, service);
  if (old && !allowed) drop_ports(*old, service);
  const auto had = old ? ports_of(*old) : std::set<int32_t>();
  std::map<int32_t, int32_t> port_of;  // by node port, which only protocols of one port may share
  for (size_t i = 0; allowed && i < service.spec.ports.size(); ++i) {
    auto& port = service.spec.ports[i];
    if (!wanted && port.nodePort == 0) continue;
    const std::string field = "spec.ports[" + std::to_string(i) + "].nodePort";
    SHOAL_TRY(give(from, service, field, port.nodePort));
    if (port_of.emplace(port.nodePort, port.port).first->second != port.port && !old)
      return refused(service, field, port.nodePort, "provided port is already allocated");
  }
  if (const int32_t port = service.spec.healthCheckNodePort;
      has_health_port(service) && port_of.contains(port))
    return refused(service, "spec.healthCheckNodePort", port, "provided port is already allocated");
  if (has_health_port(service))
    SHOAL_TRY(give(from, service, "spec.healthCheckNodePort", service.spec.healthCheckNodePort));
  else if (old && service.spec.healthCheckNodePort == old->spec.healthCheckNodePort)
    service.spec.healthCheckNodePort = 0;
  // A Service of type ExternalName can name a port without holding it.
  for (int32_t port : from.given) {
    if (view.snapshot().claim_holder(port_pool, std::to_string(port)) != from.holder)
      transaction.preconditions.push_back(
          log::precondition::Claim{std::string(port_pool), std::to_string(port), from.holder});
  }
  for (int32_t port : had) {
    if (!from.given.contains(port))
      transaction.records.push_back(
          log::record::Release{std::string(port_pool), std::to_string(port), from.holder});
  }
  return {};
}

void release_node_ports(const core::Service& service, log::Transaction& transaction) {
  for (int32_t port : ports_of(service))
    transaction.records.push_back(
        log::record::Release{std::string(port_pool), std::to_string(port), claim_holder(service)});
}

}  // namespace shoal::api
