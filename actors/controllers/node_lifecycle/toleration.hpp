#pragma once
// Computes how long a pod tolerates the taints of its node. Pure.

#include <optional>
#include <vector>

#include "schema/base/time.hpp"
#include "schema/kinds/core/affinity.hpp"

namespace shoal::controllers {

struct TimedTaint {
  core::Taint taint;
  WallTime since{};  // by the caller's clock
};

// Returns when a pod must leave because of NoExecute taints: at the start of one that it does not
// tolerate, or when the first of its tolerationSeconds ends. Returns nothing if it may stay.
std::optional<WallTime> must_leave_at(const std::vector<core::Toleration>& tolerations,
                                      const std::vector<TimedTaint>& taints);

}  // namespace shoal::controllers
