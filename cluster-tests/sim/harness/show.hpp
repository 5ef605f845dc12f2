#pragma once
// Prints what happens in a run, for somebody who investigates a failing seed. One thread.

#include <string>
#include <vector>

#include "cluster-tests/sim/harness/sim_cluster.hpp"

namespace shoal::sim {

// Prints the log of the cluster layer, and each committed change whose key contains one of the
// texts, with the simulated time. Does nothing without texts, and never changes the run.
void show(SimCluster& cluster, std::vector<std::string> texts);

}  // namespace shoal::sim
