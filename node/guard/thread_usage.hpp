#pragma once
// Reads the counters of shoald's threads from /proc. Allocates no memory.

#include <sys/types.h>

#include "node/guard/blame.hpp"

namespace shoal::guard {

// Returns nothing if the thread has ended.
std::optional<Usage> read_usage(pid_t process, pid_t thread);

// Returns how many processes the kernel has killed for lack of memory, on the machine or in a
// cgroup.
int64_t read_oom_kills();

}  // namespace shoal::guard
