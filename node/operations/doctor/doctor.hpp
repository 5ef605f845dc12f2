#pragma once
// The parts of a node that deal with the rest of its machine; see docs/how-to/troubleshooting.md.
// `firewall` lets the traffic of the cluster through the firewalls of other programs. `checkup`
// tests the network with real packets, adapts to the MTU of paths, makes sure that the node's CNI
// file sorts first, and writes the Node condition MachineProblem.

#include "node/network/network.hpp"
#include "node/operations/doctor/rules/finding.hpp"
#include "schema/base/published.hpp"

namespace shoal::doctor {

// The findings of another Sync, which `checkup` adds to its own.
using SharedFindings = Published<Findings>;

struct DoctorSetup {
  network::LocalNode node;
  bool open_firewall = true;
  std::optional<Ipv4Range> cluster_cidr;  // as the flag has it
  std::string cni_config_dir;             // empty: pods are not connected by CNI
  std::string resolv_conf;                // a path
  std::shared_ptr<network::MeasuredPaths> paths;
  const objects::LocalReplica* replica = nullptr;
  node::WriterSetup writer;
  std::shared_ptr<const SharedFindings> of_ingress, of_ports;  // not null
  std::shared_ptr<node::HealthBoard> health;                   // gets the results of `checkup`
  std::string data_dir;
};

// Call this before pods start, because it makes the node's CNI file sort first.
std::vector<node::SyncSpec> doctor_syncs(const DoctorSetup& setup);

// A path with a small MTU can keep nodes from electing a leader until they have measured it.
inline constexpr Duration leader_wait_max = std::chrono::seconds(2);

// The Sync `firewall`. `closed` gets the firewalls that drop by default and lack shoal's rule.
node::SyncSpec firewall_sync(const DoctorSetup& setup, std::shared_ptr<SharedFindings> closed);

}  // namespace shoal::doctor
