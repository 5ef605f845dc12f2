#pragma once
// The thread that writes the log of the process. Lines are logged before the actors start and after
// they have stopped, so it outlives its actor, as the threads of the disk do.

#include "actors/runtime/services/thread_executor.hpp"

namespace shoal {

// The first call starts the thread, which never ends. Block the signals of the process before it.
ThreadExecutor& log_thread();

}  // namespace shoal
