#pragma once
// Enforces a LeaseTable. The guard does so itself, and while there are leases it also keeps a child
// process, "shoal-fence", that does nothing else. Leases therefore also expire on time if the guard
// has ended, is stopped, or waits for a disk. Nothing here allocates memory or writes to a disk.

#include <sys/types.h>

#include "node/guard/lease_table.hpp"

namespace shoal::guard {

// Kills all processes of each pod in the table's folder that has no valid lease. Also sets the
// pod's pids.max to 0, so that a start that is still under way in the runtime fails. With `reopen`,
// removes that limit from pods that have a lease again. Returns the number of processes killed.
size_t enforce_leases(const LeaseTable& table, bool reopen);

// Starts the child process and returns its id, or 0. It ends when no lease and no process is left,
// or when its guard has ended and table.fence_pid names a successor.
pid_t start_fence(LeaseTable& table);

}  // namespace shoal::guard
