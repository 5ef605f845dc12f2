#pragma once
// Gives each run a network of its own, so that several copies of an operator can listen on the same
// ports, and none reaches anything outside its test cluster. It also detects whether processes are
// busy.

#include <sys/types.h>

#include <vector>

#include "schema/base/result.hpp"

namespace shoal::operators {

// Returns whether isolate_thread() will work. Without the privilege for it, this process enters a
// user namespace, so it must still have a single thread.
bool prepare_isolation();

// Moves the calling thread into a new network namespace, which has only the loopback interface.
// The threads and processes that it starts afterwards share that namespace.
Status isolate_thread();

// Returns the process and its descendants.
std::vector<pid_t> family_of(pid_t pid);
// Whether another thread of these processes runs, or waits for a CPU or the disk. In the calling
// process, the threads of other network namespaces do not count, because they serve other runs.
bool any_is_busy(const std::vector<pid_t>& processes);

}  // namespace shoal::operators
