#include "actors/controllers/node_lifecycle/node_condition.hpp"

#include <algorithm>

#include "schema/kinds/common/conditions.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view no_schedule = "NoSchedule";
constexpr std::string_view no_execute = "NoExecute";

struct ConditionTaint {
  std::string_view condition, status, taint;
  bool executes = false;  // also evicts running pods
};
constexpr ConditionTaint condition_taints[] = {
    {"Ready", "False", not_ready_taint, true},
    {"Ready", "Unknown", unreachable_taint, true},
    {"MemoryPressure", "True", "node.kubernetes.io/memory-pressure"},
    {"DiskPressure", "True", "node.kubernetes.io/disk-pressure"},
    {"PIDPressure", "True", "node.kubernetes.io/pid-pressure"},
    {"NetworkUnavailable", "True", "node.kubernetes.io/network-unavailable"},
};
constexpr std::string_view unschedulable_taint = "node.kubernetes.io/unschedulable";

// Whether this controller manages the taint. Other taints were added by users or other programs.
bool is_ours(const core::Taint& taint) {
  if (taint.key == unschedulable_taint) return taint.effect == no_schedule;
  for (const auto& row : condition_taints) {
    if (taint.key == row.taint)
      return taint.effect == no_schedule || (row.executes && taint.effect == no_execute);
  }
  return false;
}

void want(const core::Node& node, std::string_view key, std::string_view effect, WallTime now,
          std::vector<core::Taint>& out) {
  for (const auto& taint : node.spec.taints) {
    if (taint.key == key && taint.effect == effect) {
      out.push_back(taint);
      return;
    }
  }
  auto& taint = out.emplace_back();
  taint.key = key;
  taint.effect = effect;
  taint.timeAdded = api::Time::from_unix_ns(to_unix_ns(now));
}

}  // namespace

Readiness readiness_of(const core::Node& node) {
  auto status = condition_status(node.status, "Ready");
  if (status == "True") return Readiness::ready;
  if (status == "False") return Readiness::not_ready;
  return status.empty() ? Readiness::unreported : Readiness::lost;
}

bool is_new(const core::Node& node) {
  const auto& all = node.status.conditions;
  return readiness_of(node) == Readiness::not_ready && all.size() > 1 &&
         std::all_of(all.begin(), all.end(), [&](const auto& condition) {
           return condition.lastTransitionTime == all.front().lastTransitionTime;
         });
}

std::vector<core::Taint> wanted_taints(const core::Node& node, WallTime now) {
  std::vector<core::Taint> taints, ours;
  for (const auto& row : condition_taints) {
    if (condition_status(node.status, row.condition) != row.status) continue;
    want(node, row.taint, no_schedule, now, ours);
    if (row.executes) want(node, row.taint, no_execute, now, ours);
  }
  if (node.spec.unschedulable) want(node, unschedulable_taint, no_schedule, now, ours);
  // Existing taints keep their order, so that nothing is written if nothing has changed.
  auto take = [&](const core::Taint& taint) {
    auto found = std::find(ours.begin(), ours.end(), taint);
    if (found == ours.end()) return false;
    ours.erase(found);
    return true;
  };
  for (const auto& taint : node.spec.taints) {
    if (!is_ours(taint) || take(taint)) taints.push_back(taint);
  }
  taints.insert(taints.end(), ours.begin(), ours.end());
  return taints;
}

}  // namespace shoal::controllers
