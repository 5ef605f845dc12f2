#pragma once
// Decides at which addresses a node accepts connections for a Service, and which endpoints get
// them. Pure.

#include "actors/controllers/load_balancer/at_nodes.hpp"
#include "node/network/rules/service_index.hpp"

namespace shoal::network {

// One address of one port of a Service.
struct Frontend {
  Address address;
  std::string_view protocol;
  Address cluster_address;  // the same for all frontends of the port
  // Where the address comes from. Only allocated ones are unique, and any user can choose an
  // external IP, so an earlier origin takes precedence.
  enum Origin : uint8_t { allocated, load_balancer, external, origins } origin = allocated;
  std::vector<Address> backends;  // sorted
  // With externalTrafficPolicy Local: the backends for clients that are not on this node.
  std::optional<std::vector<Address>> local_backends;
  // Sorted. All endpoints that can still answer, even those that get no new connections.
  std::vector<Address> serving;
  std::optional<std::vector<Ipv4Range>> allowed_sources;  // not set: all
  int32_t affinity_s = 0;                                 // 0: no session affinity
};

// Where this node serves the load balancers that have no address of their own.
struct OpenPorts {
  std::set<uint32_t> ips;      // of this node
  controllers::PortSet ports;  // that the machine was seen not to use
  bool operator==(const OpenPorts&) const = default;
};

// Whether the rules of the Service would take too much memory. It then gets fewer endpoints.
bool is_too_large(const IndexedService& entry);

// False for headless Services, for ExternalName, for Services of another proxy, and for those that
// have no room for any endpoint.
bool has_frontends(const IndexedService& entry);
std::vector<Frontend> frontends_of(const IndexedService& entry, const LocalNode& node,
                                   const OpenPorts& open = {});

// Whether backends_of() would take too long for all ports. Also applies to headless Services.
bool has_too_many_backends(const IndexedService& entry);
// Returns the endpoints that get new connections to a port, regardless of traffic policies.
std::vector<Address> backends_of(const IndexedService& entry, const core::ServicePort& port,
                                 const LocalNode& node);

}  // namespace shoal::network
