#pragma once
// Installs a package on one node after another (docs/how-to/upgrades.md). If a node does not become
// healthy, or does not stay so until the end, all nodes get their previous packages back, unless
// that endangers the majority or the feature level is no longer held. It may be interrupted at any
// moment: the next call continues from the Progress that the machines have recorded.

#include "tools/machines/upgrade/plan.hpp"

namespace shoal::upgrade {

struct UpgradedNode {
  std::string name;
  std::string previous_version;
  bool changed = false;  // by this call
};

struct UpgradeResult {
  std::vector<UpgradedNode> nodes;
  bool level_held = false;
};

// An error says in which state the cluster is now, and what to do next.
Result<UpgradeResult> apply_upgrade(ClusterControl& cluster, const Request& request);

}  // namespace shoal::upgrade
