#pragma once
// `shoal chaos stop`: ends all faults of a cluster, and with them the run that injects them.

#include <string>
#include <vector>

#include "schema/kinds/chaos/fault_types.hpp"
#include "tools/chaos/runner/run_lock.hpp"

namespace shoal::chaos {

struct StoppedFaults {
  std::vector<live::Fault> faults;     // those that were active; is_over() says if each has ended
  std::vector<std::string> reached;    // nodes that have got the request
  std::vector<std::string> unreached;  // all other members
};

// Powers on the nodes that a run has powered off, and returns their names.
Result<std::vector<std::string>> power_on_all(const std::string& local_cluster);

// Asks all nodes at the same time. Needs no quorum: one node that answers is enough, and it passes
// the request on to those that it reaches. Errors: forbidden, and unavailable if no node answers.
Result<StoppedFaults> stop_faults(Connections& connections);

// Removes the lock and the workload of a run whose process has died. Does nothing without a quorum,
// or if the run is alive: then it cleans up itself.
void remove_dead_run(Connections& connections, const ProgressCallback& say);

}  // namespace shoal::chaos
