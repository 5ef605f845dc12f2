#include "actors/cluster/rules/planned_restart.hpp"

#include <algorithm>
#include <charconv>

namespace shoal::cluster {

PlannedRestarts::Plans PlannedRestarts::decide(const std::map<NodeName, std::string>& announced,
                                               MonoTime now) {
  std::erase_if(seen_, [&](const auto& each) { return !announced.contains(each.first); });
  Plans plans;
  for (const auto& [name, value] : announced) {
    Announcement& seen = seen_[name];
    if (seen.value != value) {
      uint32_t seconds = 0;
      std::from_chars(value.data(), value.data() + value.size(), seconds);
      seen = {value, now + std::min(std::chrono::seconds(seconds), planned_restart_max)};
    }
    // Renewals can extend one outage only up to the maximum.
    if (now < seen.end)
      plans.valid[name] = planned_restart_max;
    else
      plans.expired.insert(name);
  }
  return plans;
}

}  // namespace shoal::cluster
