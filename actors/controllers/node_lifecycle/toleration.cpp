#include "actors/controllers/node_lifecycle/node_condition.hpp"

#include <algorithm>

#include "actors/controllers/framework/seconds.hpp"
#include "schema/kinds/core/tolerations.hpp"

namespace shoal::controllers {
namespace {

// Returns until when the pod tolerates the taint. Nothing: forever.
std::optional<WallTime> borne_until(const std::vector<core::Toleration>& tolerations,
                                    const TimedTaint& timed) {
  auto found = std::find_if(tolerations.begin(), tolerations.end(),
                            [&](const auto& t) { return tolerates(t, timed.taint); });
  if (found == tolerations.end()) return timed.since;
  if (!found->tolerationSeconds || *found->tolerationSeconds > seconds_max) return {};
  return timed.since + bounded_seconds(*found->tolerationSeconds);
}

}  // namespace

std::optional<WallTime> must_leave_at(const std::vector<core::Toleration>& tolerations,
                                      const std::vector<TimedTaint>& taints) {
  std::optional<WallTime> first;
  for (const auto& taint : taints) {
    if (taint.taint.effect != "NoExecute") continue;
    auto until = borne_until(tolerations, taint);
    if (until && (!first || *until < *first)) first = until;
  }
  return first;
}

}  // namespace shoal::controllers
