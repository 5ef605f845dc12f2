#pragma once
// AdaptivePolling switches a shard from notifications to polling, because most changes of a watched
// kind do not concern its controller. After several needless reads in quick succession, the shard
// reads only once in each period, until a change concerns it again. Only the shard's actor uses it.

#include <algorithm>
#include <atomic>
#include <optional>
#include <utility>

#include "schema/base/time.hpp"

namespace shoal::controllers {

class AdaptivePolling {
 public:
  static constexpr uint32_t needless_reads_max = 8;
  static constexpr Duration period = std::chrono::milliseconds(25);

  // `is_polling` is ShardSetup::is_polling, which an earlier incarnation may have left set.
  explicit AdaptivePolling(std::atomic<bool>& is_polling) : is_polling_(is_polling) {
    is_polling_ = false;
  }

  void note_concern() { concerned_ = true; }
  // Call this after each read that has found changes. If it returns a delay, call end_period() and
  // read again after that time.
  std::optional<Duration> after_read(MonoTime now) {
    const bool is_quick = last_read_ > now - 2 * period;
    const bool is_needless = !concerned_ && is_quick;
    last_read_ = now;
    concerned_ = false;
    needless_reads_ = is_needless ? std::min(needless_reads_ + 1, needless_reads_max) : 0;
    if (needless_reads_ < needless_reads_max || is_polling_.exchange(true)) return std::nullopt;
    // All controllers read at the same multiples of the period.
    return period - now.time_since_epoch() % period;
  }
  void end_period() { is_polling_ = false; }

 private:
  std::atomic<bool>& is_polling_;
  bool concerned_ = false;  // by a change of the current read
  uint32_t needless_reads_ = 0;
  MonoTime last_read_ = MonoTime::min();
};

}  // namespace shoal::controllers
