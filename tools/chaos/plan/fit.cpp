#include "tools/chaos/plan/fit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "tools/chaos/plan/damage.hpp"
#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

Status check_step(GameStep step, const ChaosPlan& plan, const ClusterInventory& cluster, bool force,
                  const TryFault& try_fault) {
  std::erase_if(step.faults, [](const FaultTemplate& fault) { return fault.select.own_pods; });
  SHOAL_ASSIGN(const auto targets, choose_targets(step, cluster, plan.seed));
  SHOAL_TRY(check_damage(targets, cluster, plan.day.limits, force));
  for (const auto& target : targets)
    if (target.spec.type != power_off_type) SHOAL_TRY(try_fault(target.spec));
  return {};
}

}  // namespace

Status fit_to_cluster(ChaosPlan& plan, const ClusterInventory& cluster, bool force,
                      const TryFault& try_fault) {
  if (std::ranges::none_of(cluster.nodes, &InventoryNode::allows_faults))
    return {Code::invalid, "faults are off on every node; start shoald with --allow-faults"};
  std::vector<GameStep> kept;
  std::set<std::string> passed;  // a repeated step is checked once
  for (const auto& step : plan.day.steps) {
    const std::string text = describe_step(step);
    const Status status =
        passed.contains(text) ? Status() : check_step(step, plan, cluster, force, try_fault);
    if (status.code() == Code::unavailable) return status;
    if (!status.ok() && !plan.day.adapts)
      return {Code::invalid,
              fmt::format("line {}: {}: {}", step.faults.front().line, text, status.message())};
    if (!status.ok()) {
      if (!step.is_optional()) plan.left_out.push_back(text + ": " + status.message());
      continue;
    }
    passed.insert(text);
    kept.push_back(step);
  }
  if (kept.empty())
    return {Code::invalid,
            fmt::format("this cluster cannot carry out any step of the preset \"{}\":\n  {}",
                        plan.day.name, fmt::join(plan.left_out, "\n  "))};
  plan.day.steps = std::move(kept);
  return {};
}

}  // namespace shoal::chaos
