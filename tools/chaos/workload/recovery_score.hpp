#pragma once
// RecoveryScore decides whether a probe or an endpoint works as well as it did in the baseline. A
// short series of successes does not show that, because it occurs by luck if only some requests
// fail. So successes earn points, and a failure costs so many that the score rises in the long run
// only if failures are about as rare as before. Pure.

#include <algorithm>

#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

// Returns whether the attempt has failed because its time was up. The clocks of the callers are
// coarse, so nine tenths of the timeout are enough.
inline bool is_timeout(const ProbeResult& attempt, Duration timeout) {
  return !attempt.ok && attempt.answered - attempt.asked >= timeout * 9 / 10;
}

class RecoveryScore {
 public:
  // `needed` points are a recovery, and the score stays above -`debt_max`. `usual` is the share of
  // failures in the baseline.
  RecoveryScore(double needed, double debt_max, double usual)
      : needed_(needed), debt_max_(debt_max) {
    // At the tolerated share of failures, the score neither rises nor falls. That share is twice
    // the usual one, but at most a quarter of the usual successes may become failures.
    const double margin = std::min(usual, (1 - usual) / 4);
    const double tolerated = std::min(usual + margin + noise, tolerated_max);
    failure_cost_ = (1 - tolerated) / tolerated;
  }

  // A success earns `weight` points. Only a failure after a success causes debt, so the length of
  // one outage does not matter.
  void add(bool ok, double weight = 1) {
    if (ok) {
      points_ = std::min(points_ + weight, 2 * needed_);
    } else {
      const double floor = last_ok_ ? -debt_max_ : std::min(points_, 0.0);
      points_ = std::max(points_ - failure_cost_, floor);
    }
    last_ok_ = ok;
  }
  // A busy machine can cause a timeout, so that causes no debt.
  void add_timeout() {
    last_ok_ = false;
    add(/*ok=*/false);
  }
  bool has_recovered() const { return points_ >= needed_; }

 private:
  static constexpr double noise = 0.02;  // a share of failures that no baseline can rule out
  static constexpr double tolerated_max = 0.95;

  double needed_;
  double debt_max_;
  double failure_cost_;   // in points; above 0
  double points_ = 0;     // from -debt_max_ to 2 * needed_; a negative value is debt
  bool last_ok_ = false;  // whether the last attempt succeeded
};

}  // namespace shoal::chaos
