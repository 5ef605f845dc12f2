#pragma once
// CpuShare limits the time that the control scheduler spends on the work of one external
// controller. Short steps may fill one thread. Long steps, which delay other actors, get a quarter
// of one. The time is an argument. It has a lock and no owner, because a step must see the cost of
// the one just before it. An owner would learn the costs only after all open reconciles have begun
// their steps, or would have to let them take turns, each behind the whole queue of the scheduler.

#include "schema/base/mutex.hpp"
#include "schema/base/rate_limiter.hpp"

namespace shoal::controllers {

class CpuShare {
 public:
  static constexpr Duration short_step_max = std::chrono::milliseconds(5);
  static constexpr Duration burst = std::chrono::milliseconds(100);
  static constexpr int long_step_factor = 4;

  // Returns how long the next step must wait.
  Duration delay(MonoTime now) const {
    const Lock lock(mutex_);
    return limiter_.used(now) > burst ? limiter_.delay(now, burst / 2) : Duration::zero();
  }
  void charge(MonoTime began, Duration cost) {
    const Lock lock(mutex_);
    limiter_.charge(began, cost > short_step_max ? long_step_factor * cost : cost);
  }

 private:
  mutable Mutex mutex_;
  RateLimiter limiter_ GUARDED_BY(mutex_);
};

}  // namespace shoal::controllers
