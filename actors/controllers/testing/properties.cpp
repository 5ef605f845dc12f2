#include "actors/controllers/testing/properties.hpp"

#include <sstream>

namespace shoal::controllers::testing {
namespace {

// Faults are injected at no more than this number of places; in long scenarios some places are
// skipped.
constexpr uint64_t places_max = 10;

std::string judge(const Scenario& scenario, std::vector<Trial> (*trials_of)(const Reach&)) {
  const Run calm = play(scenario);
  const Reach reach{spread(calm.proposals, places_max), spread(calm.notifications, places_max)};
  std::string wrong;
  for (const auto& trial : trials_of(reach)) {
    const Run run = play(scenario, trial.seed, trial.faults);
    std::string out = run.trouble;
    if (run.end_state != calm.end_state)
      out += "another end state:\n" + difference(calm.end_state, run.end_state);
    if (!out.empty()) wrong += trial.what + ": " + out;
  }
  return wrong;
}

}  // namespace

std::string difference(const std::string& wanted, const std::string& got) {
  std::istringstream a(wanted), b(got);
  std::string x, y, out;
  size_t shown = 0;
  while (shown < 8) {
    bool more_a = bool(std::getline(a, x)), more_b = bool(std::getline(b, y));
    if (!more_a && !more_b) break;
    if (!more_a) x = "(end)";
    if (!more_b) y = "(end)";
    if (x != y) {
      out += "  wanted " + x + "\n  got    " + y + "\n";
      ++shown;
    }
  }
  return out;
}

std::string rest_and_see_own_writes(const Scenario& scenario) {
  Run calm = play(scenario);
  if (calm.proposals == 0) return "the scenario makes nobody write\n";
  return calm.trouble;
}

std::string crash_after_each_write(const Scenario& scenario) {
  return judge(scenario, crashes);
}

std::string restart_with_an_old_view(const Scenario& scenario) {
  return judge(scenario, old_views);
}

std::string lose_notifications(const Scenario& scenario) {
  return judge(scenario, lost_notifications);
}

std::string repeat_and_reorder_notifications(const Scenario& scenario) {
  return judge(scenario, repeated_notifications);
}

std::string half_of_all_writes_conflict(const Scenario& scenario) {
  return judge(scenario, frequent_conflicts);
}

std::string lose_outcomes(const Scenario& scenario) {
  return judge(scenario, lost_outcomes);
}

std::string try_each_fault_once(const Scenario& scenario) {
  return judge(scenario, [](const Reach& reach) {
    std::vector<Trial> sample;
    // The last trial, because most of the first writes only raise the epochs of the shards.
    for (const auto trials_of : {crashes, old_views, lost_notifications, repeated_notifications,
                                 frequent_conflicts, lost_outcomes})
      if (const auto all = trials_of(reach); !all.empty()) sample.push_back(all.back());
    return sample;
  });
}

}  // namespace shoal::controllers::testing
