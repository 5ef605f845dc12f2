#pragma once
// RecoveryScore decides whether a probe or an endpoint works as well as it did in the baseline. A
// short series of successes does not show that, because it occurs by luck if only some requests
// fail. So successes earn points, and a failure costs so many that the score rises in the long run
// only if failures are about as rare as before. Pure.

#include <algorithm>

namespace shoal::chaos {

class RecoveryScore {
 public:
  // `needed` points are a recovery, and the score stays above -`debt_max`. `usual` is the share of
  // failures in the baseline.
  RecoveryScore(double needed, double debt_max, double usual)
      : needed_(needed), debt_max_(debt_max) {
    const double tolerated = std::min(usual + std::min(usual, (1 - usual) / 4) + noise, 0.95);
    cost_ = (1 - tolerated) / tolerated;
  }

  // Only a failure after a success causes debt, so the length of one outage does not matter.
  void add(bool ok, double weight = 1) {
    const double floor = last_ok_ ? -debt_max_ : std::min(points_, 0.0);
    points_ = ok ? std::min(points_ + weight, 2 * needed_) : std::max(points_ - cost_, floor);
    last_ok_ = ok;
  }
  // A busy machine can cause a timeout, so that causes no debt.
  void add_timeout() {
    last_ok_ = false;
    add(false);
  }
  bool has_recovered() const { return points_ >= needed_; }

 private:
  static constexpr double noise = 0.02;  // a share of failures that no baseline can rule out

  double needed_, debt_max_, cost_, points_ = 0;
  bool last_ok_ = false;
};

}  // namespace shoal::chaos
