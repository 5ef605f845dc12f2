#include "actors/controllers/autoscaler/behavior.hpp"

#include <algorithm>

namespace shoal::controllers {
namespace {

using autoscaling_v2::HPAScalingRules;

constexpr int32_t default_down_window_s = 300;
constexpr Duration history_max = std::chrono::hours(1);  // the longest window that the API accepts
// Without a behavior, a step may double the replicas, or raise them to this number.
constexpr int64_t first_step_replicas = 4;

const HPAScalingRules* rules_of(const autoscaling_v2::HorizontalPodAutoscalerSpec& spec, bool up) {
  if (!spec.behavior) return nullptr;
  const auto& rules = up ? spec.behavior->scaleUp : spec.behavior->scaleDown;
  return rules ? &*rules : nullptr;
}

int32_t window_s(const HPAScalingRules* rules, int32_t otherwise) {
  return rules ? rules->stabilizationWindowSeconds.value_or(otherwise) : otherwise;
}

}  // namespace

ScaleHistory::ScaleHistory(const autoscaling_v2::HorizontalPodAutoscaler& autoscaler,
                           const Inputs& inputs)
    : spec_(autoscaler.spec),
      inputs_(inputs),
      sizes_(load(autoscaler.metadata.uid + " had ")),
      recommendations_(load(autoscaler.metadata.uid + " recommended ")) {}

ScaleHistory::Series ScaleHistory::load(std::string prefix) const {
  Series series{std::move(prefix), {}};
  for (const auto& fact : inputs_.times->starting_with(series.prefix)) {
    const Duration age = inputs_.now - inputs_.times->seen(fact);
    if (age < history_max)
      series.ages[std::stoi(fact.substr(series.prefix.size()))] = age;
    else
      inputs_.times->forget(fact);
  }
  return series;
}

void ScaleHistory::note(Series& series, int32_t replicas) {
  const std::string fact = series.prefix + std::to_string(replicas);
  inputs_.times->forget(fact);
  inputs_.times->seen(fact);
  series.ages[replicas] = {};
}

std::pair<int32_t, int32_t> ScaleHistory::Series::range(int32_t now, int32_t window_s) const {
  int32_t least = now, most = now;
  for (const auto& [replicas, age] : ages) {
    if (age >= std::chrono::seconds(window_s)) continue;
    least = std::min(least, replicas);
    most = std::max(most, replicas);
  }
  return {least, most};
}

void ScaleHistory::note_size(int32_t current) {
  note(sizes_, current);
}

Adjusted ScaleHistory::stabilize(int32_t current, int32_t recommended) {
  if (recommendations_.ages.empty()) note(recommendations_, current);
  note(recommendations_, recommended);
  const int32_t up_s = window_s(rules_of(spec_, true), 0);
  const int32_t down_s = window_s(rules_of(spec_, false), default_down_window_s);
  const int32_t stable = std::clamp(current, recommendations_.range(recommended, up_s).first,
                                    recommendations_.range(recommended, down_s).second);
  if (stable < recommended)
    return {stable, "ScaleUpStabilized",
            "recent recommendations were lower than current one, applying the lowest recent "
            "recommendation"};
  if (stable > recommended)
    return {stable, "ScaleDownStabilized",
            "recent recommendations were higher than current one, applying the highest recent "
            "recommendation"};
  return {stable, "ReadyForNewScale", "recommended size matches current size"};
}

// Returns the furthest size in one direction that the policies allow now.
int64_t ScaleHistory::bound(const HPAScalingRules& rules, int32_t current, bool up) const {
  if (rules.selectPolicy == "Disabled") return current;
  std::optional<int64_t> chosen;  // the allowed distance from the current size
  for (const auto& policy : rules.policies) {
    const auto [least, most] = sizes_.range(current, policy.periodSeconds);
    const int64_t start = up ? least : most;
    const int64_t step = policy.type == "Pods" ? policy.value : (start * policy.value + 99) / 100;
    const int64_t left = std::max<int64_t>(step - std::abs(current - start), 0);
    if (!chosen || (rules.selectPolicy == "Min" ? left < *chosen : left > *chosen)) chosen = left;
  }
  return current + (up ? 1 : -1) * chosen.value_or(0);
}

Adjusted ScaleHistory::limit(int32_t current, int32_t wanted) const {
  const auto *up = rules_of(spec_, true), *down = rules_of(spec_, false);
  const int64_t most =
      up ? bound(*up, current, true) : std::max(int64_t{2} * current, first_step_replicas);
  const int64_t least = down ? bound(*down, current, false) : 0;
  const int32_t minimum = spec_.minReplicas.value_or(1);
  const std::string count = "the desired replica count is ";
  if (wanted > most && most < spec_.maxReplicas)
    return {int32_t(most), "ScaleUpLimit", count + "increasing faster than the maximum scale rate"};
  if (wanted > spec_.maxReplicas)
    return {spec_.maxReplicas, "TooManyReplicas", count + "more than the maximum replica count"};
  if (wanted < least && least > minimum)
    return {int32_t(least), "ScaleDownLimit",
            count + "decreasing faster than the maximum scale rate"};
  if (wanted < minimum)
    return {minimum, "TooFewReplicas", count + "less than the minimum replica count"};
  return {wanted, "DesiredWithinRange", "the desired count is within the acceptable range"};
}

}  // namespace shoal::controllers
