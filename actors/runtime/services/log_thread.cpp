#include "actors/runtime/services/log_thread.hpp"

#include "schema/base/log/line_writer.hpp"

namespace shoal {

ThreadExecutor& log_thread() {
  static ThreadExecutor* const thread = [] {
    ThreadExecutor* started = make_thread_executor("shoal-logging").release();
    stderr_writer().write_on(*started);
    return started;
  }();
  return *thread;
}

}  // namespace shoal
