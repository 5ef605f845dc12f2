#pragma once
// TimerQueue holds pending timers, ordered by deadline and then by creation, so that a replay fires
// them in the same order. Thread safe. The owner decides when to fire them: TimerThread, or a test
// that advances its clock. Decision 4 explains why we do not use the clock of CAF.

#include <functional>
#include <map>
#include <optional>
#include <thread>

#include "schema/actor/timers.hpp"
#include "schema/base/mutex.hpp"

namespace shoal {

class TimerQueue : public Timers {
 public:
  TimerId schedule(MonoTime at, std::function<void()> fire) override;
  void cancel(TimerId id) override;

  std::optional<MonoTime> next() const;
  size_t fire_due(MonoTime now);  // returns how many were fired
  void clear();

 protected:
  mutable Mutex mutex_;
  ConditionVariable earlier_;  // signalled when the first deadline becomes earlier
  std::map<TimerId, std::function<void()>> pending_ GUARDED_BY(mutex_);

 private:
  uint64_t sequence_ GUARDED_BY(mutex_) = 0;
};

// Fires timers at the deadlines of `clock`, on its own thread.
class TimerThread final : public TimerQueue {
 public:
  explicit TimerThread(const Clock& clock);
  ~TimerThread() override;

 private:
  void run();
  const Clock& clock_;
  bool ending_ = false;
  std::thread thread_;
};

}  // namespace shoal
