#pragma once
// The parts of a node that deal with the rest of its machine; see docs/how-to/troubleshooting.md.
// `firewall` lets the traffic of the cluster through the firewalls of other programs. `checkup`
// tests the network with real packets, adapts to the MTU of paths, keeps the node's CNI file in the
// first place, and writes the Node condition MachineProblem.

#include "node/network/network.hpp"

namespace shoal::doctor {

struct DoctorSetup {
  network::LocalNode node;
  bool open_firewall = true;
  std::optional<Ipv4Range> cluster_cidr;  // as the flag has it
  std::string cni_config_dir;             // empty: pods are not connected by CNI
  std::string resolv_conf;                // a path
  std::shared_ptr<network::MeasuredPaths> paths;
  const objects::LocalReplica* replica = nullptr;
  node::WriterSetup writer;
};

// Call this before pods start, because it puts the node's CNI file in the first place.
std::vector<node::SyncSpec> doctor_syncs(const DoctorSetup& setup);

}  // namespace shoal::doctor
