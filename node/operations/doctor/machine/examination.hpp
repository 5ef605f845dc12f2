#pragma once
// Examines a machine that runs a node or will run one. It changes nothing. All functions block.

#include "node/operations/doctor/rules/finding.hpp"
#include "node/options/options.hpp"

namespace shoal::doctor {

// Returns the options of the shoald that runs in this network namespace, if there is one.
std::optional<node::Options> running_node_options();

struct Examination {
  Findings findings;
  uint32_t address = 0;  // of the node; 0: not known
  uint32_t mtu = 0;      // of its interface
  std::vector<Ipv4Range> networks;
  bool needs_vxlan = false;  // a peer is behind a router
};

// `options` are those that the node has or will have. If they lack an address, it is the one that
// leads to the peers, or to the internet. A running node checks its ports and ranges itself.
Result<Examination> examine(const node::Options& options, bool is_running,
                            const std::vector<uint32_t>& peers);

}  // namespace shoal::doctor
