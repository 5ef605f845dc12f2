#include "actors/controllers/node_lifecycle/node_lifecycle.hpp"

#include <algorithm>

#include "actors/cluster/rules/node_liveness.hpp"
#include "actors/controllers/lease_expiry.hpp"
#include "actors/controllers/node_lifecycle/node_condition.hpp"
#include "actors/controllers/node_lifecycle/toleration.hpp"
#include "actors/controllers/ownership.hpp"
#include "actors/controllers/pod_facts.hpp"
#include "actors/controllers/pod_removal.hpp"
#include "actors/objects/operation.hpp"
#include "actors/objects/pod_move.hpp"
#include "storage/planted/planted.hpp"

namespace shoal::controllers {
namespace {

// What pods tolerated before the defaults became those of Kubernetes.
constexpr Duration planted_toleration = std::chrono::seconds(3);

bool is_stalled(const core::Node& node) {
  return std::ranges::any_of(node.status.conditions, [](const auto& condition) {
    return condition.type == cluster::stalled_condition && condition.status == "True";
  });
}

// Returns the pods that their node has not reported yet.
auto unreported(std::vector<objects::Typed<core::Pod>> pods) {
  std::erase_if(pods, [](const auto& pod) { return condition_of(*pod, "Ready") != nullptr; });
  return pods;
}

bool concerns_pods(const core::Node& node) {
  if (is_stalled(node)) return true;
  auto readiness = readiness_of(node);
  if (readiness == Readiness::not_ready || readiness == Readiness::lost) return true;
  return std::any_of(node.spec.taints.begin(), node.spec.taints.end(),
                     [](const auto& taint) { return taint.effect == "NoExecute"; });
}

void wake_node(const ObjectChange& seen, const objects::View& view, std::vector<ObjectName>& out) {
  const auto& pod = (seen.after ? seen.after : seen.before)->as<core::Pod>();
  if (pod.spec.nodeName.empty()) return;
  auto node = view.get<core::Node>("", pod.spec.nodeName);
  if (node && concerns_pods(*node))
    out.push_back({&objects::View::kind_of<core::Node>(), "", pod.spec.nodeName});
}

void set_node_not_ready(core::Pod& pod, WallTime now) {
  auto& all = pod.status.conditions;
  auto ready = std::ranges::find(all, "Ready", &core::PodCondition::type);
  if (ready == all.end()) ready = all.emplace(all.end());
  if (ready->status != "False")
    ready->lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(now));
  ready->type = "Ready";
  ready->status = "False";
  ready->reason = objects::node_not_ready_reason;
}

bool follows_readiness(const core::Taint& taint) {
  return taint.key == not_ready_taint || taint.key == unreachable_taint;
}

// Whether there is a toleration of dead nodes that lasts longer than `limit`.
bool tolerates_longer(const std::vector<core::Toleration>& tolerations, Duration limit) {
  TimedTaint dead;
  dead.taint.key = unreachable_taint;
  dead.taint.effect = "NoExecute";
  return must_leave_at(tolerations, {dead}).value_or(WallTime::max()) > dead.since + limit;
}

// The state of a node, and the changes that follow from it for each of its pods.
struct Look {
  const NodeLifecycleController::Observed& observed;
  const Inputs& inputs;
  const core::Node& node = *observed.node;
  const WallTime now = inputs.now;
  FactTimes& times = *inputs.times;
  Readiness readiness = readiness_of(node);
  std::vector<core::Taint> taints = wanted_taints(node, now);
  std::vector<TimedTaint> timed = {};  // the NoExecute taints
  // The same without the limits for mass evictions, which cannot save a pod whose lease has ended.
  std::vector<TimedTaint> timed_for_leases = {};
  objects::Plan plan = {};

  bool full() const { return plan.units.size() >= node_pods_at_once_max; }
  void look_again_at(WallTime when) {
    auto wait = std::max<Duration>(when - now, Duration(0));
    if (observed.census) wait = std::min(wait, check_other_nodes_every);
    if (!plan.look_again || wait < *plan.look_again) plan.look_again = wait;
  }

  // A timer that stands still always begins a little later than now.
  WallTime not_yet() const { return now + check_other_nodes_every; }
  WallTime after_outage(WallTime since) const {
    return inputs.leader_since == WallTime::max() ? not_yet()
                                                  : std::max(since, inputs.leader_since);
  }

  void start_timers() {
    for (const auto& taint : taints) {
      if (taint.effect != "NoExecute") continue;
      const std::string fact = "taint " + taint.key + taint.value + taint.timeAdded.to_string();
      const bool limited = observed.census && follows_readiness(taint);
      const WallTime since = limited ? after_outage(times.seen(fact)) : times.seen(fact);
      timed_for_leases.push_back({taint, since});
      timed.push_back({taint, limited ? within_limits("limits of " + fact) : since});
    }
  }

  // Returns from when a taint counts, given the state of the other nodes.
  WallTime within_limits(const std::string& fact) const {
    if (observed.census->most_are_unhealthy()) return times.forget(fact), not_yet();
    const WallTime since = after_outage(times.seen(fact));
    return since + observed.census->eviction_delay(node.metadata.name, since);
  }

  // Returns when the pod's toleration of the node's taints ends. Nothing: never.
  std::optional<WallTime> tolerated_until(const core::Pod& pod) const {
    const WallTime arrival = times.seen("arrival of " + pod.metadata.uid);
    const bool fenced = readiness == Readiness::lost && core::is_lease_bound(pod);
    auto own = fenced ? timed_for_leases : timed;
    for (auto& one : own) one.since = std::max(one.since, arrival);
    const auto until = must_leave_at(pod.spec.tolerations, own);
    if (planted::on(planted::Bug::pods_evicted_at_once) && until)
      return std::min(*until, times.seen("planted") + planted_toleration);
    return until;
  }

  // Whether the pod's object may be removed although its node has not confirmed that it stopped.
  bool may_force(const core::Pod& pod) const {
    if (readiness != Readiness::lost) return false;
    const auto* owner = controller_of(pod.metadata);
    if (!owner || owner->kind != "StatefulSet" || core::is_lease_bound(pod)) return true;
    return std::any_of(taints.begin(), taints.end(), [](const core::Taint& taint) {
      return taint.key == "node.kubernetes.io/out-of-service";
    });
  }

  // Returns when the pod must be deleted, or, on a lost node, when its object must be removed.
  std::optional<WallTime> leaves_at(const core::Pod& pod) const {
    const auto tolerated = tolerated_until(pod);
    if (!is_going(pod.metadata)) return tolerated;
    if (!may_force(pod) || awaits_only_finalizers(pod)) return {};
    const auto grace = pod.metadata.deletionGracePeriodSeconds.value_or(0);
    if (grace == 0) return now;
    const auto asked = wall_of(pod.metadata.deletionTimestamp) - std::chrono::seconds(grace);
    const WallTime graced =
        times.stamped("deletion of " + pod.metadata.uid, asked) + std::chrono::seconds(grace);
    // The pod may still run. Without its object, others take over its work and its volumes.
    const bool may_run_twice = objects::move_of(pod) != objects::Move::none;
    return may_run_twice ? graced : std::max(graced, tolerated.value_or(graced));
  }

  // Returns when the pod gets a replacement although it stays. Nothing: never.
  std::optional<WallTime> replaced_at(const core::Pod& pod) const {
    const auto found = observed.replaceable.find(pod.metadata.uid);
    if (found == observed.replaceable.end() ||
        tolerates_longer(found->second, inputs.failover.early_replacement) ||
        tolerates_longer(pod.spec.tolerations, inputs.failover.default_toleration) ||
        planted::on(planted::Bug::pods_evicted_at_once))
      return {};
    // The pod was bound before the stall was noticed. It has not started, so nothing is lost.
    if (readiness != Readiness::lost) return now;
    return after_outage(times.seen("loss of " + pod.metadata.uid)) +
           inputs.failover.early_replacement;
  }

  void evict(const core::Pod& pod) {
    constexpr Disruption tainted{"DeletionByTaintManager",
                                 "The pod does not tolerate a NoExecute taint of its node"};
    auto operation = may_force(pod) ? remove_abandoned(pod, node_is_lost, now)
                                    : remove_disrupted(pod, tainted, now);
    auto unit = objects::unit_of(std::move(operation),
                                 "evict " + pod.metadata.name + " from " + node.metadata.name);
    if (!is_going(pod.metadata))
      unit.reports.push_back(eviction_report(
          pod, "TaintManagerEviction",
          "it no longer tolerates the NoExecute taints of node " + node.metadata.name));
    plan.units.push_back(std::move(unit));
  }

  void replace(core::Pod pod) {
    const std::string why = "replace " + pod.metadata.name + " on another node";
    set_node_not_ready(pod, now);
    objects::set_move(pod, objects::Move::node_lost, now);
    auto unit = objects::unit_of(objects::update_status_of(std::move(pod)), why);
    unit.reports.push_back({false, "Replacing",
                            "Node " + node.metadata.name +
                                (is_stalled(node) ? " is stalled" : " does not answer") +
                                ". The pod stays until its replacement is available",
                            about_target});
    plan.units.push_back(std::move(unit));
  }

  void mark_not_ready(const core::Pod& pod) {
    if (readiness != Readiness::not_ready && readiness != Readiness::lost) return;
    if (!is_ready(pod)) return;
    core::Pod next = pod;
    set_node_not_ready(next, now);
    plan.units.push_back(objects::unit_of(objects::update_status_of(std::move(next)),
                                          pod.metadata.name + " is not ready: its node is not"));
  }

  // The timers of a pod run also if the plan has no room for it.
  void pod(const core::Pod& pod) {
    const auto leaves = leaves_at(pod), replaced = replaced_at(pod);
    if (full()) return look_again_at(now);
    if (readiness == Readiness::lost && core::is_lease_bound(pod))
      return remove_after_lease(pod, leaves, inputs, plan);
    if (leaves && *leaves <= now) return evict(pod);
    if (replaced && *replaced <= now) return replace(pod);
    mark_not_ready(pod);
    if (leaves) look_again_at(*leaves);
    if (replaced) look_again_at(*replaced);
  }

  // Something about the node now drives pods away that did not before.
  bool begins_to_evict() const {
    if (readiness != Readiness::not_ready && readiness != Readiness::lost) return false;
    return std::any_of(taints.begin(), taints.end(), [&](const core::Taint& taint) {
      const auto& before = node.spec.taints;
      return taint.effect == "NoExecute" &&
             std::find(before.begin(), before.end(), taint) == before.end();
    });
  }

  void taint() {
    if (taints == node.spec.taints) return;
    core::Node next = node;
    next.spec.taints = taints;
    auto unit =
        objects::unit_of(objects::update_of(std::move(next)), "taints of " + node.metadata.name);
    if (begins_to_evict() && !is_new(node))
      unit.reports.push_back(
          {false, "NodeNotReady", "Node " + node.metadata.name + " status is now: NodeNotReady"});
    plan.units.push_back(std::move(unit));
  }
};

}  // namespace

std::vector<Watch> NodeLifecycleController::watches() {
  return {watch<core::Pod>(wake_node)};
}

NodeLifecycleController::Observed NodeLifecycleController::observe(const objects::View& view,
                                                                   const ObjectName& object) {
  Observed observed;
  observed.node = view.get<core::Node>("", object.name);
  if (observed.node && concerns_pods(*observed.node))
    observed.pods = view.by_index<core::Pod>("node", object.name);
  if (observed.pods.empty()) return observed;
  const Readiness readiness = readiness_of(*observed.node);
  if (readiness == Readiness::not_ready || readiness == Readiness::lost)
    observed.census = view.derived<NodeCensus>();
  if (readiness == Readiness::lost)
    observed.replaceable = replaceable_pods(view, observed.pods);
  else if (is_stalled(*observed.node))
    observed.replaceable = replaceable_pods(view, unreported(observed.pods));
  return observed;
}

objects::Plan NodeLifecycleController::reconcile(const Observed& observed, const Inputs& inputs) {
  if (!observed.node) return {};
  Look look{observed, inputs};
  look.start_timers();
  if (look.timed.empty())
    for (const auto& fact : inputs.times->starting_with("")) inputs.times->forget(fact);
  look.taint();
  for (const auto& pod : observed.pods) look.pod(*pod);
  return std::move(look.plan);
}

}  // namespace shoal::controllers
