#pragma once
// A tenant who may do anything in one namespace, and who knows all objects of the others. It copies
// them with their names, uids, labels, annotations, selectors and references, and names the
// originals and their owners as the owners of the copies. Later its namespace is deleted.
//
// The checker `tenant_changes_nothing` asserts that none of this causes a write to an object of
// anybody else. One thread.

#include "cluster-tests/sim/harness/sim_cluster.hpp"

namespace shoal::sim {

// Heartbeats of nodes and Events are the only writes of an idle cluster.
bool is_routine_write(const std::string& key);

// The cluster must be settled, so that the tenant is the only cause of other writes.
void attack_as_tenant(SimCluster& cluster);

}  // namespace shoal::sim
