#pragma once
// Backup: the state of one node, from which a new cluster begins after all machines are lost, as
// with `shoal snapshot restore` and `shoal recover`. One thread.

#include <map>
#include <memory>
#include <string>

#include "cluster-tests/sim/harness/sim_cluster.hpp"

namespace shoal::sim {

struct Backup {
  size_t machine = 0;  // on which the new cluster begins
  std::unique_ptr<engine::MemoryDisk> state;
  std::map<std::string, Bytes> objects;  // the bodies of the API objects in it, by key
};

// Copies the state of a node that is down, and applies its log up to `last` to the copy.
[[nodiscard]] Result<Backup> back_up(SimNode& node, LogIndex last);

// Starts the first node of a cluster that has not run yet from the backup. Adds the violation
// restore_is_complete if that fails, if an object differs, or if the new cluster could reuse a
// revision <= `used`.
void restore(const Backup& backup, Revision used, SimCluster& cluster);

}  // namespace shoal::sim
