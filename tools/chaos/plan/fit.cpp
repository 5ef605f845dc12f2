// The rules for how much damage one step may do.

#include "tools/chaos/plan/fit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

// The run's own pods do not exist yet, so their faults are left out. They may run on any node, so
// a step that only hits their node is checked with any node.
GameStep without_own_pods(GameStep step) {
  if (step.faults.size() == 1) {
    TargetSelector& select = step.faults.front().select;
    if (select.own_pods && select.node_of_pods) {
      select.own_pods = false;
      select.pods.clear();
    }
  }
  std::erase_if(step.faults, [](const FaultTemplate& fault) { return fault.select.own_pods; });
  return step;
}

Status check_step(const GameStep& step, const ChaosPlan& plan, const ClusterInventory& cluster,
                  bool force, const TryFault& try_fault) {
  SHOAL_ASSIGN(const auto targets, choose_targets(without_own_pods(step), cluster, plan.seed));
  SHOAL_TRY(check_damage(targets, cluster, plan.day.limits, force));
  for (const auto& target : targets)
    if (is_fault_object(target.spec.type)) SHOAL_TRY(try_fault(target.spec));
  return {};
}

bool is_one_of(const std::string& type, std::initializer_list<std::string_view> types) {
  return std::ranges::count(types, std::string_view(type)) > 0;
}

// Whether the node is out of service while the fault lasts.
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
bool may_break_node(const live::FaultSpec& spec, const std::vector<FaultTarget>& step) {
  if (spec.type == "CrashProcess") return spec.actor.starts_with(spec.node + "/disk");
  if (spec.type == "KillProcess" && spec.process == "guard")
    return std::ranges::any_of(step, [&](const FaultTarget& other) {
      return other.spec.node == spec.node && disables_node(other.spec);
    });
  return is_one_of(spec.type, {"FillDisk", "FailDisk", power_off_type});
}

// A witness votes only while exactly two nodes do.
size_t count_voting_members(const ClusterInventory& cluster) {
  const auto count = [&](const char* role) {
    return static_cast<size_t>(std::ranges::count(cluster.nodes, role, &InventoryNode::role));
  };
  const size_t nodes = count("Leader") + count("Voter");
  if (nodes == 2 && count("Witness") > 0) return nodes + 1;
  return std::max<size_t>(nodes, 1);
}

Status exceeds(std::string message) {
  return {Code::forbidden, std::move(message)};
}

// Whether the fault takes the pod out of service, as opposed to slowing it down.
bool disrupts(const live::FaultSpec& spec, const InventoryPod& pod) {
  if (spec.pod) {
    const bool hits_pod = spec.pod->namespace_ == pod.namespace_ && spec.pod->name == pod.name;
    return hits_pod && !is_one_of(spec.type, {"StressCPU", "SlowVolume", "DelayPodNetwork"});
  }

  if (spec.node != pod.node) return false;
  if (spec.type == "StopProcess") return spec.process == "shoald";
  return is_one_of(spec.type, {"PauseNode", "CutLink", "FlapLink", power_off_type});
}

// Whether a PodDisruptionBudget must do without this pod during the step.
bool costs_budget(const std::vector<FaultTarget>& step, const InventoryPod& pod,
                  const ClusterInventory& cluster) {
  return std::ranges::any_of(step, [&](const FaultTarget& target) {
    if (cluster.disposable && target.spec.type != "EvictPod") return false;
    // The API checks the evictions of a drain, but does not know what other faults take away.
    if (target.spec.type == "DrainNode") return step.size() > 1 && target.spec.node == pod.node;
    return disrupts(target.spec, pod);
  });
}

Status check_budgets(const std::vector<FaultTarget>& targets, const ClusterInventory& cluster) {
  for (const InventoryBudget& budget : cluster.budgets) {
    const int64_t lost = std::ranges::count_if(
        budget.ready, [&](const InventoryPod& pod) { return costs_budget(targets, pod, cluster); });
    const int64_t left = std::ssize(budget.ready) - lost;
    if (lost > 0 && left < budget.needed)
      return exceeds(
          fmt::format("the step leaves {} of {} ready pods, but the PodDisruptionBudget {} needs "
                      "{}; pass --force to run it anyway",
                      left, budget.ready.size(), budget.name, budget.needed));
  }
  return {};
}

// What the faults of one step affect. Each set has the names of nodes, or NAMESPACE/NAME of pods.
struct StepDamage {
  std::set<std::string> disabled_nodes;     // out of service while the faults last
  std::set<std::string> endangered_voters;  // may stay broken afterwards
  std::set<std::string> pods;               // hit by a fault of their own
};

StepDamage damage_of(const std::vector<FaultTarget>& targets) {
  StepDamage damage;
  for (const FaultTarget& target : targets) {
    const live::FaultSpec& spec = target.spec;
    if (disables_node(spec)) damage.disabled_nodes.insert(spec.node);
    if (target.may_be_voter && may_break_node(spec, targets))
      damage.endangered_voters.insert(spec.node);
    if (spec.pod) damage.pods.insert(spec.pod->namespace_ + "/" + spec.pod->name);
  }
  return damage;
}

std::string already_down(size_t count) {
  if (count == 0) return "";
  return fmt::format(" while {} more {} down", count, count == 1 ? "is" : "are");
}

// Checks the limits that the game day has set itself.
Status check_own_limits(const StepDamage& damage, const ClusterInventory& cluster,
                        const DamageLimits& limits) {
  const size_t pods = damage.pods.size();
  if (limits.pods && pods > 0 && pods + cluster.missing_pods > *limits.pods)
    return exceeds(fmt::format("the step affects {} of the pods{}, but limits.pods is {}", pods,
                               already_down(cluster.missing_pods), *limits.pods));

  const size_t nodes = damage.disabled_nodes.size();
  const size_t nodes_down =
      std::ranges::count_if(cluster.nodes, [](const auto& node) { return !node.problem.empty(); });
  if (limits.nodes && nodes > 0 && nodes + nodes_down > *limits.nodes)
    return exceeds(
        fmt::format("the step takes {} of the nodes out of service{}, but limits.nodes is {}",
                    nodes, already_down(nodes_down), *limits.nodes));
  return {};
}

Status check_quorum(const StepDamage& damage, const ClusterInventory& cluster,
                    const DamageLimits& limits) {
  const size_t voters = count_voting_members(cluster);
  const size_t spare = (voters - 1) / 2;

  const size_t endangered = damage.endangered_voters.size();
  if (endangered > spare)
    return exceeds(fmt::format(
        "the step could destroy the quorum for good: {} of {} voters may not come back, and the "
        "cluster can spare {}; take a snapshot and pass --force to run it anyway",
        std::min(endangered, voters), voters, spare));

  // Even a cluster that can spare no voter may lose one node for a while.
  const size_t disabled = damage.disabled_nodes.size();
  if (!limits.nodes && disabled > std::max<size_t>(spare, 1))
    return exceeds(fmt::format(
        "the step takes {} nodes out of service at once, but the quorum can spare {}; to allow "
        "that, set limits.nodes or pass --force",
        disabled, spare));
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
    if (status.ok()) {
      passed.insert(text);
      kept.push_back(step);
      continue;
    }

    if (status.code() == Code::unavailable) return status;
    if (!plan.day.adapts)
      return {Code::invalid,
              fmt::format("line {}: {}: {}", step.faults.front().line, text, status.message()),
              {.causes = {{.field = "steps"}}}};
    if (step.faults.front().spec.type == "KillPod") plan.spares_pods = true;
    if (!step.is_optional()) plan.left_out.push_back(text + ": " + status.message());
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
  const StepDamage damage = damage_of(targets);
  SHOAL_TRY(check_own_limits(damage, cluster, limits));
  if (force) return {};

  SHOAL_TRY(check_budgets(targets, cluster));
  if (cluster.local && !limits.keep_quorum) return {};
  return check_quorum(damage, cluster, limits);
}

}  // namespace shoal::chaos
