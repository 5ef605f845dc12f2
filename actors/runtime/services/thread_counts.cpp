#include "actors/runtime/services/thread_counts.hpp"

#include <sched.h>

#include <algorithm>

namespace shoal {

ThreadCounts ThreadCounts::for_cores(size_t cores) {
  ThreadCounts counts;
  // After a restart, Raft may read from a slow disk. The heartbeat of the guard must not wait for
  // that.
  counts.consensus = 2;
  counts.control = std::clamp<size_t>(cores / 2, 2, 8);
  counts.short_requests = std::clamp<size_t>(cores / 2, 2, 8);
  // Long requests get half of the cores at most.
  counts.long_requests = std::clamp<size_t>(cores / 2, 1, 8);
  counts.api_loops = std::clamp<size_t>(cores / 4, 1, 4);
  counts.blocking_max = std::clamp<size_t>(32 * cores, 64, 256);
  return counts;
}

ThreadCounts ThreadCounts::of_this_machine() {
  cpu_set_t allowed;
  // The call fails on machines with more cores than the set can hold.
  const bool known = sched_getaffinity(0, sizeof allowed, &allowed) == 0;
  return for_cores(known ? CPU_COUNT(&allowed) : CPU_SETSIZE);
}

}  // namespace shoal
