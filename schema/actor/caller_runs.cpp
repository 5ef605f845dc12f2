#include "schema/actor/caller_runs.hpp"

namespace shoal {
namespace {

thread_local CallerRuns* caller_runs = nullptr;

}  // namespace

CallerRuns::CallerRuns() {
  if (!caller_runs) caller_runs = this;
}

CallerRuns::~CallerRuns() {
  if (caller_runs == this) caller_runs = nullptr;
  for (size_t i = ran_; i < deferred_.size(); ++i) deferred_[i].queue->wake_a_thread();
}

void CallerRuns::run() {
  running_ = true;
  while (ran_ < deferred_.size()) {
    const Deferred next = std::move(deferred_[ran_++]);
    next.queue->run_here(next.job);
  }
  running_ = false;
}

bool CallerRuns::defer(const std::shared_ptr<Queue>& queue, const void* job) {
  if (!caller_runs || caller_runs->deferred_.size() == jobs_max) return false;
  caller_runs->deferred_.push_back({queue, job});
  return true;
}

bool CallerRuns::is_running() {
  return caller_runs && caller_runs->running_;
}

}  // namespace shoal
