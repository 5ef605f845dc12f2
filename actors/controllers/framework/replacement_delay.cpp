#include "actors/controllers/framework/replacement_delay.hpp"

#include <algorithm>

#include "actors/controllers/framework/pod_facts.hpp"

namespace shoal::controllers {

Duration replacement_delay(const core::Pod* pod, const std::string& place, const Inputs& inputs) {
  const std::string failures = "failures in " + place;
  if (pod && (has_run(*pod) || is_ready(*pod) || pod->status.phase == "Succeeded")) {
    inputs.times->forget(failures);
    return {};
  }
  if (!pod || pod->status.phase != "Failed") {
    (void)inputs.times->known(failures);  // keeps it until a pod runs or fails
    return {};
  }
  const WallTime first = inputs.times->seen(failures);
  const WallTime last = inputs.times->seen("failure of " + pod->metadata.uid);
  const auto delay =
      std::clamp<Duration>(last - first, replacement_delay_first, replacement_delay_max);
  return std::max<Duration>(last + delay - inputs.now, {});
}

}  // namespace shoal::controllers
