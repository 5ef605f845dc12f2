#pragma once
// SkewedClock is the clock of a node that allows faults. It follows a true clock, except while a
// skew makes it jump or drift. When the skew ends, the wall clock is correct again. The monotonic
// clock continues at the normal rate from where it is, because it must never go back. Its times
// must therefore never be compared with those of system_clock(). Thread safe.

#include <atomic>

#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"

namespace shoal {

struct Skew {
  bool wall = false, monotonic = false;  // the clocks that it affects
  Duration jump{};                       // not negative if `monotonic` is set
  int32_t drift_percent = 0;             // greater than -100
  MonoTime ends;                         // by the true clock
};

class SkewedClock final : public Clock {
 public:
  explicit SkewedClock(const Clock& true_clock) : true_clock_(true_clock) {}
  MonoTime mono() const override;
  WallTime wall() const override;

  const Clock& true_clock() const { return true_clock_; }

  void begin(const Skew& skew);  // replaces the current skew
  void end();

  struct Effects {
    int64_t readings = 0;  // of a clock that the skew affects
    Duration offset{};     // what the skew has added so far
  };
  Effects effects() const;  // of the last skew
  // Returns how long to sleep so that this clock advances by at most `span`.
  Duration true_span(Duration span) const;
  // Returns how much this clock gains while the true clock advances by `span`. Never negative.
  Duration gain_during(Duration span) const;

 private:
  static constexpr Duration during_skew = Duration::min();
  // These need the lock.
  Duration offset_at(MonoTime now) const REQUIRES(mutex_);
  void end_at(MonoTime now) REQUIRES(mutex_);

  const Clock& true_clock_;
  // Equal to kept_, or during_skew. Without a skew, readers need no lock.
  std::atomic<Duration> steady_offset_{Duration::zero()};
  mutable Mutex mutex_;
  Duration kept_ GUARDED_BY(mutex_){};  // what earlier skews have added to the monotonic clock
  Skew skew_ GUARDED_BY(mutex_);
  MonoTime began_ GUARDED_BY(mutex_);
  mutable int64_t readings_ GUARDED_BY(mutex_) = 0;
};

// Returns the clock without its skews. Tokens and certificates are issued and checked by this
// clock, because a fault must neither revive a credential nor leave one behind that lives too long.
const Clock& true_clock_of(const Clock& clock);
// Like SkewedClock::gain_during(). Any other clock gains nothing.
Duration gain_during(const Clock& clock, Duration span);

// Whether the clock advances by itself, unlike that of a simulation.
bool is_real_clock(const Clock& clock);

}  // namespace shoal
