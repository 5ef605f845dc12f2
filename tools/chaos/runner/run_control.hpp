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

class RunControl {
 public:
  RunControl();

  const std::string& id() const { return id_; }  // five random characters
  MonoTime origin() const { return origin_; }
  WallTime started() const { return started_; }
  Duration now() const;  // since origin()

  // Only the first call counts.
  void halt(RunEnd end, const std::string& reason);
  std::stop_token halted() const { return halted_.get_token(); }
  std::pair<RunEnd, std::string> ending() const;  // `completed` if nothing has halted the run
  // After this call, the cleanup no longer waits for nodes that do not answer.
  void hurry() { hurried_.request_stop(); }
  std::stop_token hurried() const { return hurried_.get_token(); }

  void say(const std::string& line);
  void enter(RunPhase phase);
  void change(const std::function<void(RunState&)>& edit);
  RunState state() const;

 private:
  const std::string id_;
  const MonoTime origin_;
  const WallTime started_;
  std::stop_source halted_, hurried_;

  mutable Mutex mutex_;
  RunState state_ GUARDED_BY(mutex_);
  std::optional<Duration> first_step_ GUARDED_BY(mutex_);
  RunEnd end_ GUARDED_BY(mutex_) = RunEnd::completed;
  std::string end_reason_ GUARDED_BY(mutex_);
};

// Returns the time of the real monotonic clock.
inline MonoTime runner_now() {
  return system_clock().mono();
}

}  // namespace shoal::chaos
