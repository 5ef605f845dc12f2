#pragma once
// RunControl is shared by the threads of a run. It has the run's clock and its progress, and lets
// any thread end the run early. Thread safe.

#include <functional>
#include <stop_token>
#include <string>

#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"
#include "tools/chaos/run/run.hpp"
#include "tools/chaos/runner/background_run.hpp"

namespace shoal::chaos {

struct RunEnding {
  RunEnd end = RunEnd::completed;
  std::string reason;  // empty if the run has completed
};

class RunControl {
 public:
  RunControl();

  const std::string& id() const { return id_; }  // five random characters
  MonoTime origin() const { return origin_; }    // when the run began
  WallTime started() const { return started_; }  // the same moment on the wall clock
  Duration now() const;                          // since origin()

  // Ends the run early, by requesting a stop on halted(). Only the first call counts.
  void halt(RunEnd end, const std::string& reason);
  std::stop_token halted() const { return halted_.get_token(); }
  RunEnding ending() const;  // `completed` if nothing has halted the run
  // After this call, the cleanup no longer waits for nodes that do not answer.
  void hurry() { hurried_.request_stop(); }
  std::stop_token hurried() const { return hurried_.get_token(); }

  void say(const std::string& line);  // adds a line of progress, with the time
  void enter(RunPhase phase);
  // `edit` runs under the lock, so it must not call this object.
  void change(const std::function<void(RunState&)>& edit);
  RunState state() const;

 private:
  const std::string id_;
  const MonoTime origin_;
  const WallTime started_;
  std::stop_source halted_;
  std::stop_source hurried_;

  mutable Mutex mutex_;
  // Its `elapsed` is out of date while steps run; state() computes it.
  RunState state_ GUARDED_BY(mutex_);
  // When the first step began, on the run's clock. Empty before that.
  std::optional<Duration> first_step_ GUARDED_BY(mutex_);
  // The arguments of the first call of halt().
  RunEnding ending_ GUARDED_BY(mutex_);
};

// Returns the time of the real monotonic clock.
inline MonoTime runner_now() {
  return system_clock().mono();
}

}  // namespace shoal::chaos
