#pragma once
// Executors without threads, for tests.

#include <deque>

#include "schema/base/executor.hpp"

namespace shoal::replica::testing {

// An executor without a thread: post() runs the job immediately.
struct InlineExecutor final : Executor {
  void post(std::function<void()> job) override { job(); }
};

// An executor whose jobs wait until the test runs them, one at a time and in order.
// Single-threaded.
class QueueExecutor final : public Executor {
 public:
  void post(std::function<void()> job) override { jobs_.push_back(std::move(job)); }
  // Returns false if no job is waiting.
  bool run_one() {
    if (jobs_.empty()) return false;
    auto job = std::move(jobs_.front());
    jobs_.pop_front();
    job();
    return true;
  }
  void clear() { jobs_.clear(); }

 private:
  std::deque<std::function<void()>> jobs_;
};

}  // namespace shoal::replica::testing
