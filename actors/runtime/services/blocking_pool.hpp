#pragma once
// The real BlockingPool (schema/actor/blocking.hpp). A node has one. It starts threads as needed,
// and they end when they have been idle for some seconds.
//
// Each kind of call gets another thread only while it holds fewer than half as many threads as are
// free. If the calls of one kind hang, they hold at most a third of the threads. A second such kind
// holds a third of the rest, and other kinds keep running.

#include <memory>
#include <string>

#include "schema/actor/blocking.hpp"
#include "schema/base/executor.hpp"

namespace shoal {

inline constexpr size_t blocking_jobs_waiting_max = 4096;  // for each kind of call

// The destructor waits for all jobs.
std::unique_ptr<BlockingPool> make_blocking_pool(size_t threads_max);

// Returns an executor whose jobs run in `pool`, one at a time and in order. It refuses no job, so
// its users must limit their number. Its destructor waits for all jobs. If a job throws an
// exception, the actor that posted it dies.
std::unique_ptr<Executor> make_serial_executor(BlockingPool& pool, std::string kind);
// Like make_serial_executor(), but jobs are ordered only within their group. Each group that has
// jobs uses one of the threads for this kind.
std::unique_ptr<GroupedExecutor> make_grouped_executor(BlockingPool& pool, std::string kind);

}  // namespace shoal
