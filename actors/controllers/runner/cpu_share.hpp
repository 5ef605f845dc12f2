#pragma once
// CpuShare limits the time that the control scheduler spends on the work of one external
// controller. Short steps may fill one thread. Long steps, which delay other actors, get a quarter
// of one. Thread safe; the time is an argument.

#include <algorithm>
#include <mutex>

#include "schema/base/time.hpp"

namespace shoal::controllers {

class CpuShare {
 public:
  static constexpr Duration short_step_max = std::chrono::milliseconds(5);
  static constexpr Duration burst = std::chrono::milliseconds(100);
  static constexpr int long_step_factor = 4;

  // Returns how long the next step must wait.
  Duration delay(MonoTime now) const {
    const std::lock_guard lock(mutex_);
    return paid_at_ > now + burst ? paid_at_ - now - burst / 2 : Duration::zero();
  }
  void charge(MonoTime began, Duration cost) {
    const std::lock_guard lock(mutex_);
    paid_at_ = std::max(paid_at_, began) + (cost > short_step_max ? long_step_factor * cost : cost);
  }

 private:
  mutable std::mutex mutex_;
  MonoTime paid_at_{};  // the time by which all past steps are within the share
};

}  // namespace shoal::controllers
