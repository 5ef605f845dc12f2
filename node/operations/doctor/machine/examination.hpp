#pragma once
// Examines a machine that runs a node or will run one. Only check_cni() leaves a change. All
// functions block.

#include "node/operations/doctor/rules/finding.hpp"
#include "node/operations/doctor/rules/ranges.hpp"
#include "node/options/options.hpp"

namespace shoal::doctor {

// Returns the options of the shoald that runs in this network namespace, if there is one.
std::optional<options::Options> running_node_options();

struct Examination {
  Findings findings;
  uint32_t address = 0;  // of the node; 0: not known
  uint32_t mtu = 0;      // of its interface
  std::vector<Ipv4Range> networks;
  bool needs_vxlan = false;  // a peer is behind a router
};

// `options` are those that the node has or will have. If they lack an address, it is the one that
// leads to the peers, or to the internet. A running node checks its ports and ranges itself.
Result<Examination> examine(const options::Options& options, bool is_running,
                            const std::vector<uint32_t>& peers);

// The functions below read the networks that other programs have set up on this machine.

// `resolv_conf` is a path.
Result<std::vector<UsedNetwork>> read_used_networks(std::span<const network::Card> cards,
                                                    const std::string& resolv_conf);

// Calls plan_cni(). With `repair`, also creates or removes the link.
Findings check_cni(const std::string& folder, const std::string& pod_range, bool repair);

}  // namespace shoal::doctor
