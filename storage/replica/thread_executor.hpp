#pragma once
// An Executor with one named thread that runs jobs in order. The destructor waits for all posted
// jobs.

#include <memory>
#include <string>

#include "schema/base/executor.hpp"
#include "schema/base/time.hpp"

namespace shoal::metrics {
class Registry;
}

namespace shoal::replica {

// Metrics for the number of waiting jobs and for their waiting and running times, labeled with the
// executor's name. Set both pointers or neither.
struct ExecutorMeter {
  metrics::Registry* metrics = nullptr;
  const Clock* clock = nullptr;
};

// For work that is not urgent: if other threads need the CPU, a thread with this nice level gets
// about a tenth of a core.
inline constexpr int background_nice = 10;

std::unique_ptr<Executor> make_thread_executor(std::string name, ExecutorMeter meter = {},
                                               int nice = 0);

}  // namespace shoal::replica
