#pragma once
// ThreadExecutor runs jobs in order on a thread of its own. It is for the replica's disk, which
// must never wait for a thread of the blocking pool. It works before its actor has started and
// after it has stopped. The destructor waits for all posted jobs. Thread safe.

#include <memory>
#include <string>

#include "schema/actor/actor_spec.hpp"
#include "schema/base/executor.hpp"
#include "schema/base/time.hpp"

namespace shoal::metrics {
class Registry;
}

namespace shoal {

// For work that is not urgent: if other threads need the CPU, a thread with this nice level gets
// about a tenth of a core.
inline constexpr int background_nice = 10;

struct ThreadOptions {
  // For metrics of the number of waiting jobs and of their waiting and running times, labeled with
  // the executor's name. Set both pointers or neither.
  metrics::Registry* metrics = nullptr;
  const Clock* clock = nullptr;
  int nice = 0;
  // An exception normally ends the executor's actor and the one that posted the job. With this
  // option it ends the process, because later jobs must not see what the job has left half done.
  bool exceptions_are_fatal = false;
};

class ThreadExecutor : public Executor {
 public:
  // Each incarnation of this actor replaces the thread between two jobs. No job is lost.
  virtual ActorSpec actor(std::string id) = 0;
};

std::unique_ptr<ThreadExecutor> make_thread_executor(std::string name, ThreadOptions options = {});

// Returns the executor that writes the log of the process. It outlives its actor, because lines are
// logged before the actors start and after they have stopped.
// The first call starts the thread, which never ends. Block the signals of the process before it.
ThreadExecutor& log_thread();

}  // namespace shoal
