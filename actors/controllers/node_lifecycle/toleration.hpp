#pragma once
// Computes how long a pod tolerates the taints of its node. Pure.

#include <optional>
#include <vector>

#include "schema/base/time.hpp"
#include "schema/kinds/core/affinity.hpp"

namespace shoal::controllers {

struct TimedTaint {
  core::Taint taint;
  WallTime since{};  // by the clock of whoever asks
};

// When the pod must have left because of a NoExecute taint: when one begins that
// it does not tolerate, when the first of its tolerationSeconds are over, or never.
std::optional<WallTime> must_leave_at(const std::vector<core::Toleration>& tolerations,
                                      const std::vector<TimedTaint>& taints);

}  // namespace shoal::controllers
