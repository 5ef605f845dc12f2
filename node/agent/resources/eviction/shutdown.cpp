#include "node/agent/resources/eviction/shutdown.hpp"

#include <algorithm>

namespace shoal::agent {

std::map<Uid, Eviction> shutdown_victims(
    const std::vector<std::shared_ptr<const core::Pod>>& remaining, Duration elapsed,
    Duration grace_max) {
  const bool critical_too =
      elapsed >= shutdown_group_time_max(grace_max) ||
      std::ranges::all_of(remaining, [](const auto& pod) { return is_critical(*pod); });
  std::map<Uid, Eviction> victims;
  for (const auto& pod : remaining) {
    if (is_critical(*pod) && !critical_too) continue;
    const int64_t grace_s =
        std::min(pod->spec.terminationGracePeriodSeconds.value_or(30), grace_max / 1s);
    victims[pod->metadata.uid] = {"Pod was terminated in response to imminent node shutdown.",
                                  std::chrono::seconds(grace_s), Eviction::Cause::shutdown};
  }
  return victims;
}

}  // namespace shoal::agent
