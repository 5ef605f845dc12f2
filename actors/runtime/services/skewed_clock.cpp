#include "actors/runtime/services/skewed_clock.hpp"

#include <algorithm>
#include <typeinfo>

namespace shoal {

Duration SkewedClock::offset_at(MonoTime now) const {
  const Duration elapsed = std::max(std::min(now, skew_.ends) - began_, Duration::zero());
  return skew_.jump + elapsed * skew_.drift_percent / 100;
}

MonoTime SkewedClock::mono() const {
  if (const Duration offset = steady_offset_.load(); offset != during_skew) {
    const MonoTime now = true_clock_.mono();
    if (steady_offset_.load() == offset) return now + offset;
  }
  const Lock lock(mutex_);
  const MonoTime now = true_clock_.mono();
  if (!skew_.monotonic) return now + kept_;
  readings_ += now < skew_.ends;
  return now + kept_ + offset_at(now);
}

WallTime SkewedClock::wall() const {
  if (steady_offset_.load() != during_skew) return true_clock_.wall();
  const Lock lock(mutex_);
  const MonoTime now = true_clock_.mono();
  if (!skew_.wall || now >= skew_.ends) return true_clock_.wall();
  ++readings_;
  return true_clock_.wall() + offset_at(now);
}

void SkewedClock::end_at(MonoTime now) {
  skew_.ends = std::min(skew_.ends, now);
  if (skew_.monotonic) kept_ += offset_at(now);
  skew_.wall = skew_.monotonic = false;
}

void SkewedClock::begin(const Skew& skew) {
  const Lock lock(mutex_);
  steady_offset_ = during_skew;  // first, so that no reader without the lock sees a later time
  const MonoTime now = true_clock_.mono();
  end_at(now);
  skew_ = skew;
  began_ = now;
  readings_ = 0;
}

void SkewedClock::end() {
  const Lock lock(mutex_);
  end_at(true_clock_.mono());
  steady_offset_ = kept_;
}

SkewedClock::Effects SkewedClock::effects() const {
  const Lock lock(mutex_);
  return {readings_, offset_at(true_clock_.mono())};
}

Duration SkewedClock::true_span(Duration span) const {
  if (steady_offset_.load() != during_skew) return span;
  const Lock lock(mutex_);
  if (!skew_.monotonic || skew_.drift_percent <= 0) return span;
  return span / (100 + skew_.drift_percent) * 100;
}

Duration SkewedClock::gain_during(Duration span) const {
  if (steady_offset_.load() != during_skew) return {};
  const Lock lock(mutex_);
  return skew_.monotonic ? span * std::max(skew_.drift_percent, 0) / 100 : Duration();
}

const Clock& true_clock_of(const Clock& clock) {
  return typeid(clock) == typeid(SkewedClock) ? static_cast<const SkewedClock&>(clock).true_clock()
                                              : clock;
}

Duration gain_during(const Clock& clock, Duration span) {
  if (typeid(clock) != typeid(SkewedClock)) return {};
  return static_cast<const SkewedClock&>(clock).gain_during(span);
}

bool is_real_clock(const Clock& clock) {
  return &clock == &system_clock() || dynamic_cast<const SkewedClock*>(&clock) != nullptr;
}

}  // namespace shoal
