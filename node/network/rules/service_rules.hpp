#pragma once
// ServiceRules computes the nftables table `shoal` of a node, which translates the addresses of
// Services and masquerades traffic that leaves the cluster. docs/reference/networking.md explains
// its layout. Pure; not thread safe.

#include "node/network/rules/frontends.hpp"
#include "node/network/rules/table.hpp"

namespace shoal::controllers {
struct LoadBalancerAddresses;
}

namespace shoal::network {

struct ClusterRanges {
  struct Node {
    uint32_t ip = 0;
    std::optional<Ipv4Range> pods;  // a witness has none
    uint16_t peer_port = 0;
    bool is_worker = false;
    uint32_t nat_ip = 0;  // Member::nat_address; 0: none
  };
  std::vector<Node> nodes;
  std::vector<Ipv4Range> services;
  bool encrypted = false;  // cluster::is_encrypted()
};

// A Service that does not get all the traffic that it asks for. The texts are those of its Event.
struct ServiceProblem {
  std::shared_ptr<const core::Service> service;
  std::string reason, message;
};

// UDP flows are never closed, so the kernel keeps sending a client's datagrams to an endpoint that
// is gone. For each frontend, this lists the endpoints (sorted) whose flows may stay.
using UdpTargets = std::map<Address, std::vector<Address>>;

struct HealthCheck {
  uint16_t port = 0;
  size_t local_endpoints = 0;  // that are ready
};

class ServiceRules {
 public:
  explicit ServiceRules(LocalNode node);

  void set_ranges(const ClusterRanges& ranges);
  void set_api_address(std::optional<uint32_t> address);
  // The next update() applies these two.
  void set_external_addresses(const std::set<uint32_t>& of_nodes);
  void set_open_ports(const OpenPorts& open);
  // Returns the ports that load balancers have or want at the addresses of nodes.
  controllers::PortSet wanted_ports() const;
  // Returns the problems of the Services that have changed.
  std::vector<ServiceProblem> update(const objects::View& view, const store::WatchWindow& window);

  Table& table() { return table_; }
  // Returns the frontends that have changed. The caller clears them after it has deleted their
  // other flows.
  UdpTargets changed_udp() const;
  void clear_changed_udp() { changed_udp_.clear(); }
  // By Service, for those with a healthCheckNodePort.
  const std::map<std::string, HealthCheck>& health_checks() const { return health_checks_; }

 private:
  // Removes the frontends at addresses of the cluster, and returns one of these addresses.
  std::optional<uint32_t> drop_protected(const std::string& id,
                                         std::vector<Frontend>& frontends) const;
  void note_wanted_ports(const std::string& id, const IndexedService* entry);
  void note_udp(const std::string& id, const std::vector<Frontend>& frontends);

  LocalNode node_;
  ClusterRanges ranges_;
  std::optional<uint32_t> api_address_;
  std::shared_ptr<const controllers::LoadBalancerAddresses> assigned_;
  bool ranges_changed_ = false;
  std::set<std::string> with_chosen_addresses_;  // Services whose rules depend on ranges_
  std::set<uint32_t> external_addresses_;        // of all nodes
  OpenPorts open_;
  bool open_changed_ = false;
  std::map<std::string, controllers::PortSet> wanted_ports_;  // by Service; none is empty
  ServiceIndex index_;
  Table table_{"shoal"};
  using UdpFrontends = std::map<std::pair<Address, Frontend::Origin>, std::vector<Address>>;
  std::map<std::string, UdpFrontends> udp_;  // by Service
  std::set<std::tuple<Address, Frontend::Origin, std::string>>
      udp_users_;  // in the order of precedence
  std::set<Address> changed_udp_;
  std::map<std::string, HealthCheck> health_checks_;
};

}  // namespace shoal::network
