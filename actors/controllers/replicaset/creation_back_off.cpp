#include "actors/controllers/replicaset/creation_back_off.hpp"

#include <algorithm>

#include "actors/controllers/framework/pod_facts.hpp"

namespace shoal::controllers {

Duration creation_back_off(const std::vector<objects::Typed<core::Pod>>& owned, WallTime now) {
  int64_t ran_s = INT64_MIN, failed_s = INT64_MIN;
  for (const auto& pod : owned)
    if (has_run(*pod)) ran_s = std::max(ran_s, pod->metadata.creationTimestamp.unix_s());
  Duration delay{};
  for (const auto& pod : owned) {
    int64_t created_s = pod->metadata.creationTimestamp.unix_s();
    if (pod->status.phase != "Failed" || has_run(*pod) || created_s < ran_s) continue;
    delay = delay == Duration::zero() ? creation_back_off_first
                                      : std::min<Duration>(2 * delay, creation_back_off_max);
    failed_s = std::max(failed_s, created_s);
  }
  if (delay == Duration::zero()) return delay;
  Duration passed = now - wall_from_unix_ns(failed_s * 1'000'000'000);
  return delay - std::clamp<Duration>(passed, Duration::zero(), delay);
}

}  // namespace shoal::controllers
