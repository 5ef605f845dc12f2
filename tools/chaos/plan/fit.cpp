#include "tools/chaos/plan/fit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

Status check_step(GameStep step, const ChaosPlan& plan, const ClusterInventory& cluster, bool force,
                  const TryFault& try_fault) {
  // The run's own pods do not exist yet, and may run on any node.
  for (FaultTemplate& fault : step.faults) {
    if (!fault.select.own_pods || !fault.select.node_of_pods || step.faults.size() > 1) continue;
    fault.select.own_pods = false;
    fault.select.pods.clear();
  }
  std::erase_if(step.faults, [](const FaultTemplate& fault) { return fault.select.own_pods; });
  SHOAL_ASSIGN(const auto targets, choose_targets(step, cluster, plan.seed));
  SHOAL_TRY(check_damage(targets, cluster, plan.day.limits, force));
  for (const auto& target : targets)
    if (is_fault_object(target.spec.type)) SHOAL_TRY(try_fault(target.spec));
  return {};
}

bool is_one_of(const std::string& type, std::initializer_list<std::string_view> types) {
  return std::ranges::count(types, std::string_view(type)) > 0;
}

bool disables_node(const live::FaultSpec& spec) {
  if (is_one_of(spec.type, {"KillProcess", "StopProcess"})) return spec.process == "shoald";
  if (is_one_of(spec.type, {"SuspendActor", "SpinActor", "DropMessages"}))
    return spec.actor == spec.node + "/raft";
  return is_one_of(spec.type, {"CrashProcess", "PauseNode", "CutLink", "FlapLink", "HangDisk",
                               "FillDisk", "FailDisk", power_off_type});
}

// Whether the node may stay broken after the fault has ended. It can lose its data, or stay off.
// Repeated crashes while it applies the log can leave its replica held. Without its guard, nothing
// starts or resumes a shoald that another fault has hit.
bool may_last(const live::FaultSpec& spec, const std::vector<FaultTarget>& step) {
  if (spec.type == "CrashProcess") return spec.actor.starts_with(spec.node + "/disk");
  if (spec.type == "KillProcess" && spec.process == "guard")
    return std::ranges::any_of(step, [&](const FaultTarget& other) {
      return other.spec.node == spec.node && disables_node(other.spec);
    });
  return is_one_of(spec.type, {"FillDisk", "FailDisk", power_off_type});
}

// A witness votes only while exactly two nodes do.
size_t voters_of(const ClusterInventory& cluster) {
  const auto count = [&](const char* role) {
    return static_cast<size_t>(std::ranges::count(cluster.nodes, role, &InventoryNode::role));
  };
  const size_t nodes = count("Leader") + count("Voter");
  return std::max<size_t>(nodes + (nodes == 2 && count("Witness") > 0), 1);
}

Status exceeds(std::string message) {
  return {Code::forbidden, std::move(message)};
}

// Whether the fault takes the pod out of service, as opposed to slowing it down.
bool disrupts(const live::FaultSpec& spec, const InventoryPod& pod) {
  if (spec.pod)
    return spec.pod->namespace_ == pod.namespace_ && spec.pod->name == pod.name &&
           !is_one_of(spec.type, {"StressCPU", "SlowVolume", "DelayPodNetwork"});
  return spec.node == pod.node &&
         (is_one_of(spec.type, {"PauseNode", "CutLink", "FlapLink", power_off_type}) ||
          (spec.type == "StopProcess" && spec.process == "shoald"));
}

Status check_budgets(const std::vector<FaultTarget>& targets, const ClusterInventory& cluster) {
  for (const auto& [name, needed, ready] : cluster.budgets) {
    const int64_t spared = std::ranges::count_if(ready, [&](const InventoryPod& pod) {
      return std::ranges::none_of(targets, [&](const auto& target) {
        if (cluster.disposable && target.spec.type != "EvictPod") return false;
        // The API checks the evictions of a drain, but does not know what other faults take away.
        if (target.spec.type == "DrainNode")
          return targets.size() > 1 && target.spec.node == pod.node;
        return disrupts(target.spec, pod);
      });
    });
    if (spared < std::ssize(ready) && spared < needed)
      return exceeds(
          fmt::format("the step leaves {} of {} ready pods, but the PodDisruptionBudget {} needs "
                      "{}; pass --force to run it anyway",
                      spared, ready.size(), name, needed));
  }
  return {};
}

std::string already_down(size_t count) {
  return count ? fmt::format(" while {} more {} down", count, count == 1 ? "is" : "are") : "";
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
              fmt::format("line {}: {}: {}", step.faults.front().line, text, status.message()),
              {.causes = {{.field = "steps"}}}};
    if (!status.ok()) {
      plan.spares_pods |= step.faults.front().spec.type == "KillPod";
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

Status check_damage(const std::vector<FaultTarget>& targets, const ClusterInventory& cluster,
                    const DamageLimits& limits, bool force) {
  std::set<std::string> disabled, endangered, pods;
  for (const auto& target : targets) {
    const live::FaultSpec& spec = target.spec;
    if (disables_node(spec)) disabled.insert(spec.node);
    if (target.may_be_voter && may_last(spec, targets)) endangered.insert(spec.node);
    if (spec.pod) pods.insert(spec.pod->namespace_ + "/" + spec.pod->name);
  }
  const size_t voters = voters_of(cluster), spare = (voters - 1) / 2;
  const size_t nodes_down =
      std::ranges::count_if(cluster.nodes, [](const auto& node) { return !node.problem.empty(); });
  if (limits.pods && !pods.empty() && pods.size() + cluster.missing_pods > *limits.pods)
    return exceeds(fmt::format("the step affects {} of the pods{}, but limits.pods is {}",
                               pods.size(), already_down(cluster.missing_pods), *limits.pods));
  if (limits.nodes && !disabled.empty() && disabled.size() + nodes_down > *limits.nodes)
    return exceeds(
        fmt::format("the step takes {} of the nodes out of service{}, but limits.nodes is {}",
                    disabled.size(), already_down(nodes_down), *limits.nodes));
  if (force) return {};
  SHOAL_TRY(check_budgets(targets, cluster));
  if (cluster.local && !limits.keep_quorum) return {};
  if (endangered.size() > spare)
    return exceeds(fmt::format(
        "the step could destroy the quorum for good: {} of {} voters may not come back, and the "
        "cluster can spare {}; take a snapshot and pass --force to run it anyway",
        std::min(endangered.size(), voters), voters, spare));
  if (!limits.nodes && disabled.size() > std::max<size_t>(spare, 1))
    return exceeds(fmt::format(
        "the step takes {} nodes out of service at once, but the quorum can spare {}; to allow "
        "that, set limits.nodes or pass --force",
        disabled.size(), spare));
  return {};
}

}  // namespace shoal::chaos
