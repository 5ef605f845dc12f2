#pragma once
// Prints the events of a run, to help with investigating a failing seed. One thread.

#include <memory>
#include <string>
#include <vector>

#include "cluster-tests/sim/harness/sim_cluster.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::sim {

// Prints each committed change whose key contains one of the texts, with the simulated time. Also
// prints the log while the result exists. Does nothing without texts, and never changes the run.
std::unique_ptr<LogListener> show(SimCluster& cluster, std::vector<std::string> texts);

}  // namespace shoal::sim
