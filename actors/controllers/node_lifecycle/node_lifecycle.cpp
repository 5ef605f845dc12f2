#include "actors/controllers/node_lifecycle/node_lifecycle.hpp"

#include <algorithm>

#include "actors/cluster/rules/node_liveness.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/pod_removal.hpp"
#include "actors/controllers/framework/stable_pods.hpp"
#include "actors/controllers/framework/unreachable_pods.hpp"
#include "actors/controllers/node_lifecycle/eviction_timers.hpp"
#include "actors/controllers/node_lifecycle/node_condition.hpp"
#include "actors/controllers/replicated/writer.hpp"
#include "schema/base/contains.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/pod_move.hpp"
#include "storage/planted/marks.hpp"
#include "storage/planted/planted.hpp"

namespace shoal::controllers {
namespace {

// The default toleration before it became that of Kubernetes.
constexpr Duration planted_toleration = std::chrono::seconds(3);

// Operators of databases fail over when the primary's pod is unready, and that cannot be undone.
constexpr Duration stateful_readiness_grace = std::chrono::seconds(15);

bool has_claim(const core::Pod& pod) {
  return std::ranges::any_of(pod.spec.volumes,
                             [&](const auto& volume) { return !claim_of(pod, volume).empty(); });
}

// Returns null if the node is not stalled.
const core::NodeCondition* stall_of(const core::Node& node) {
  for (const auto& condition : node.status.conditions)
    if (condition.type == cluster::stalled_condition && condition.status == "True")
      return &condition;
  return nullptr;
}

// The pod has probably not started. A stalled node may still start it at any time.
bool is_unreported(const core::Pod& pod) {
  return !condition_of(pod, "Ready") || (awaits_its_node(pod) && pod.status.phase == "Pending");
}

bool concerns_pods(const core::Node& node) {
  if (stall_of(node)) return true;
  auto readiness = readiness_of(node);
  if (readiness == Readiness::not_ready || readiness == Readiness::lost) return true;
  return std::any_of(node.spec.taints.begin(), node.spec.taints.end(),
                     [](const auto& taint) { return taint.effect == "NoExecute"; });
}

void enqueue_node(const ObjectChange& seen, const objects::View& view,
                  std::vector<ObjectName>& out) {
  const auto& pod = (seen.after ? seen.after : seen.before)->as<core::Pod>();
  if (pod.spec.nodeName.empty()) return;
  const auto node = objects::get_node_outline(view, pod.spec.nodeName);
  if (node && concerns_pods(*node))
    out.push_back({&objects::View::kind_of<core::Node>(), "", pod.spec.nodeName});
}

bool follows_readiness(const core::Taint& taint) {
  return taint.key == not_ready_taint || taint.key == unreachable_taint;
}

TimedTaint no_execute_taint(std::string_view key, WallTime since) {
  TimedTaint timed{{}, since};
  timed.taint.key = key;
  timed.taint.effect = "NoExecute";
  return timed;
}

// Whether there is a toleration of the taint that lasts longer than `limit`.
bool tolerates_longer(const std::vector<core::Toleration>& tolerations, std::string_view taint,
                      Duration limit) {
  return must_leave_at(tolerations, {no_execute_taint(taint, {})}).value_or(WallTime::max()) >
         WallTime() + limit;
}

// Only a new host of the controller relies on this time. Timestamps are rounded down to seconds.
WallTime stamped_arrival(const core::Pod& pod) {
  const auto* bound = condition_of(pod, "PodScheduled");
  const api::Time created = pod.metadata.creationTimestamp;
  return wall_of(bound ? std::max(created, bound->lastTransitionTime) : created) +
         std::chrono::seconds(1);
}

// The state of a node, and the changes that follow from it for each of its pods.
struct Reconciliation {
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
  EvictionTimers timers{node, inputs};
  std::optional<WallTime> stalled_since = {};
  bool pods_wait = false;  // for one of the timers
  objects::Plan plan = {};

  bool full() const { return plan.units.size() >= node_pods_at_once_max; }
  void requeue_at(WallTime when) {
    auto wait = std::max<Duration>(when - now, Duration(0));
    if (observed.health) wait = std::min(wait, check_other_nodes_every);
    if (!plan.requeue_after || wait < *plan.requeue_after) plan.requeue_after = wait;
  }

  // The start of a paused timer, which always lies slightly in the future.
  WallTime not_yet() const { return now + check_other_nodes_every; }
  WallTime after_outage(WallTime since) const {
    return inputs.leader_since == WallTime::max() ? not_yet()
                                                  : std::max(since, inputs.leader_since);
  }

  WallTime paused_without_leader(WallTime since) const {
    return inputs.leader_since == WallTime::max() ? not_yet() : since;
  }

  void start_timers() {
    using enum EvictionTimers::AfterOutage;
    if (const auto* stall = stall_of(node))
      stalled_since = paused_without_leader(
          timers.since("stalled@" + stall->lastTransitionTime.to_string(), restarts));
    for (const auto& taint : taints) {
      if (taint.effect != "NoExecute") continue;
      const std::string name = taint.key + "=" + taint.value + "@" + taint.timeAdded.to_string();
      if (!observed.health || !follows_readiness(taint)) {
        timed.push_back({taint, timers.since(name, continues)});
        timed_for_leases.push_back(timed.back());
        continue;
      }
      const bool held = observed.health->most_are_unhealthy();
      const WallTime since = held ? not_yet() : paused_without_leader(timers.since(name, restarts));
      timed_for_leases.push_back({taint, std::min(since, after_outage(times.seen(name)))});
      timed.push_back({taint, since + observed.health->eviction_delay(node.metadata.name, since)});
    }
  }

  WallTime arrival_of(const core::Pod& pod) const {
    return times.began("arrival of " + pod.metadata.uid, stamped_arrival(pod));
  }

  bool is_lease_bound(const core::Pod& pod) const {
    return core::is_lease_bound(pod) || observed.fenced_by_storage.contains(pod.metadata.uid);
  }

  // Admission shortens the default toleration only for the annotation, because the claim of a pod
  // need not exist by then.
  std::vector<core::Toleration> tolerations_of(const core::Pod& pod) const {
    auto tolerations = pod.spec.tolerations;
    if (core::is_lease_bound(pod) || !is_lease_bound(pod)) return tolerations;
    const int64_t usual_s = inputs.failover.default_toleration / std::chrono::seconds(1);
    for (auto& each : tolerations)
      if (each.key == unreachable_taint && each.tolerationSeconds == usual_s)
        each.tolerationSeconds = std::min<int64_t>(usual_s, fenced_by_storage_wait.count());
    return tolerations;
  }

  // Returns when the pod's toleration of the node's taints ends. Nothing: never.
  std::optional<WallTime> tolerated_until(const core::Pod& pod) const {
    const WallTime arrival = arrival_of(pod);
    const bool fenced = readiness == Readiness::lost && is_lease_bound(pod);
    auto own = fenced ? timed_for_leases : timed;
    for (auto& one : own) one.since = std::max(one.since, arrival);
    const auto until = must_leave_at(tolerations_of(pod), own);
    if (planted::on(planted::Bug::pods_evicted_at_once) && until)
      return std::min(*until, times.seen("planted") + planted_toleration);
    return until;
  }

  // Whether the pod's object may be removed although its node has not confirmed that it stopped.
  bool may_force(const core::Pod& pod) const {
    if (readiness != Readiness::lost) return false;
    const auto* owner = controller_of(pod.metadata);
    if (!owner || owner->kind != "StatefulSet" || is_lease_bound(pod)) return true;
    return std::any_of(taints.begin(), taints.end(), [](const core::Taint& taint) {
      return taint.key == "node.kubernetes.io/out-of-service";
    });
  }

  // Returns when the pod must be deleted, or, on a lost node, when its object must be removed.
  std::optional<WallTime> leaves_at(const core::Pod& pod) const {
    const auto tolerated = tolerated_until(pod);
    if (!is_terminating(pod.metadata)) return tolerated;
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

  // Whether the user has asked to wait for the node, in the template or later in the pod.
  bool is_patient(const core::Pod& pod, const std::vector<core::Toleration>& of_template) const {
    const auto& [usual, delay] = inputs.failover;
    if (tolerates_longer(of_template, unreachable_taint, delay) ||
        tolerates_longer(pod.spec.tolerations, unreachable_taint, usual))
      return true;
    return readiness == Readiness::not_ready &&
           tolerates_longer(of_template, not_ready_taint, delay);
  }

  WallTime lost_since(const core::Pod& pod) const {
    return after_outage(times.seen("loss of " + pod.metadata.uid));
  }

  // Returns when the pod gets a replacement although it stays. Nothing: never.
  std::optional<WallTime> replaced_at(const core::Pod& pod) const {
    const auto found = observed.replaceable.find(pod.metadata.uid);
    if (found == observed.replaceable.end() || is_patient(pod, found->second) ||
        planted::on(planted::Bug::pods_evicted_at_once))
      return {};
    // The pod was bound before the stall was noticed. It has not started, so nothing is lost.
    if (stalled_since && is_unreported(pod)) return now;
    return lost_since(pod) + inputs.failover.early_replacement;
  }

  // Returns when a pod that the stalled node has not started is deleted. It may start after all, so
  // it waits like the pod of a dead node. Without an owner that replaces a terminating pod, the
  // deletion would gain nothing.
  std::optional<WallTime> given_up_at(const core::Pod& pod) const {
    const auto* owner = controller_of(pod.metadata);
    const Duration usual = inputs.failover.default_toleration;
    if (!stalled_since || !is_active(pod) || !is_unreported(pod) || !owner ||
        owner->kind == "StatefulSet")
      return {};
    const WallTime since = std::max(*stalled_since, arrival_of(pod));
    const auto until =
        must_leave_at(pod.spec.tolerations, {no_execute_taint(unreachable_taint, since)});
    return until ? std::optional(std::max(*until, since + usual)) : std::nullopt;
  }

  void give_up(const core::Pod& pod) {
    constexpr Disruption stalled{"NodeStalled", "The node is stalled and has not started the pod"};
    auto unit = objects::unit_of(remove_disrupted(pod, stalled, now),
                                 "evict " + pod.metadata.name + " from " + node.metadata.name);
    unit.reports.push_back(eviction_report(
        pod, "NodeStalled", "node " + node.metadata.name + " is stalled and has not started it"));
    plan.units.push_back(std::move(unit));
  }

  // A stalled node cannot renew leases. If it has recovered, it ends the suspension at once.
  void fence_on_stalled_node(const core::Pod& pod) {
    const auto& metadata = pod.metadata;
    const WallTime expired =
        times.seen("stall of " + metadata.uid + " " + metadata.resourceVersion) +
        core::pod_lease_duration;
    const WallTime since = std::max(*stalled_since, arrival_of(pod));
    const auto dead = no_execute_taint(unreachable_taint, since);
    if (!core::is_lease_suspended(pod) && expired > now) return requeue_at(expired);
    remove_after_lease(pod, must_leave_at(tolerations_of(pod), {dead}), inputs, plan);
  }

  void evict(const core::Pod& pod) {
    constexpr Disruption tainted{"DeletionByTaintManager",
                                 "The pod does not tolerate a NoExecute taint of its node"};
    auto operation = may_force(pod) ? remove_abandoned(pod, node_is_lost, now)
                                    : remove_disrupted(pod, tainted, now);
    auto unit = objects::unit_of(std::move(operation),
                                 "evict " + pod.metadata.name + " from " + node.metadata.name);
    if (!is_terminating(pod.metadata))
      unit.reports.push_back(eviction_report(
          pod, "TaintManagerEviction",
          "it no longer tolerates the NoExecute taints of node " + node.metadata.name));
    plan.units.push_back(std::move(unit));
  }

  void replace(core::Pod pod) {
    mark(planted::Mark::pod_replaced_early);
    const std::string why = "replace " + pod.metadata.name + " on another node";
    set_not_ready(pod, objects::node_not_ready_reason, now);
    objects::set_move(pod, objects::Move::node_lost, now);
    auto unit = objects::unit_of(objects::update_status_of(std::move(pod)), why);
    const char* state = stalled_since                  ? " is stalled"
                        : readiness == Readiness::lost ? " does not answer"
                                                       : " is not ready";
    unit.reports.push_back({false, "Replacing",
                            "Node " + node.metadata.name + state +
                                ". The pod stays until its replacement is available",
                            about_target});
    plan.units.push_back(std::move(unit));
  }

  void mark_not_ready(const core::Pod& pod) {
    if (readiness != Readiness::not_ready && readiness != Readiness::lost) return;
    if (!is_ready(pod)) return;
    if (readiness == Readiness::lost && has_claim(pod))
      if (const WallTime due = lost_since(pod) + stateful_readiness_grace; due > now)
        return requeue_at(due);
    core::Pod next = pod;
    set_not_ready(next, objects::node_not_ready_reason, now);
    plan.units.push_back(objects::unit_of(objects::update_status_of(std::move(next)),
                                          pod.metadata.name + " is not ready: its node is not"));
  }

  // The timers of a pod run also if the plan has no room for it.
  void pod(const core::Pod& pod) {
    const auto leaves = leaves_at(pod), replaced = replaced_at(pod), given_up = given_up_at(pod);
    pods_wait |= leaves || given_up;
    if (full()) return requeue_at(now);
    if (observed.has_left && drop_stale_address(pod, now, plan)) return;
    if (readiness == Readiness::lost && core::is_lease_bound(pod))
      return remove_after_lease(pod, leaves, inputs, plan);
    if (readiness == Readiness::lost && is_lease_bound(pod))
      return remove_after_lease(pod, leaves, inputs, plan, fenced_by_storage_wait);
    if (leaves && *leaves <= now) return evict(pod);
    mark(planted::Mark::lost_node_tolerated,
         leaves && readiness == Readiness::lost && !is_terminating(pod.metadata));
    if (leaves) requeue_at(*leaves);
    if (stalled_since && is_lease_bound(pod) && !is_finished(pod))
      return fence_on_stalled_node(pod);
    if (given_up && *given_up <= now) return give_up(pod);
    if (replaced && *replaced <= now) return replace(pod);
    mark_not_ready(pod);
    for (const auto& when : {replaced, given_up})
      if (when) requeue_at(*when);
  }

  // Whether the node has a new reason to evict pods.
  bool begins_to_evict() const {
    if (readiness != Readiness::not_ready && readiness != Readiness::lost) return false;
    return std::any_of(taints.begin(), taints.end(), [&](const core::Taint& taint) {
      const auto& before = node.spec.taints;
      return taint.effect == "NoExecute" && !contains(before, taint);
    });
  }

  void update_node() {
    core::Node next = node;
    next.spec.taints = taints;
    if (const auto due = timers.save(pods_wait, next.metadata)) requeue_at(*due);
    const bool retaints = taints != node.spec.taints;
    if (!retaints && next.metadata.annotations == node.metadata.annotations) return;
    auto unit = objects::unit_of(objects::update_of(std::move(next)),
                                 (retaints ? "taints of " : "timers of ") + node.metadata.name);
    if (begins_to_evict() && !is_new(node))
      unit.reports.push_back(
          {false, "NodeNotReady", "Node " + node.metadata.name + " status is now: NodeNotReady"});
    plan.units.insert(plan.units.begin(), std::move(unit));
  }
};

}  // namespace

std::vector<Watch> NodeLifecycleController::watches() {
  return {watch<core::Pod>(enqueue_node)};
}

NodeLifecycleController::Observed NodeLifecycleController::observe(const objects::View& view,
                                                                   const ObjectName& object) {
  Observed observed;
  observed.node = view.get<core::Node>("", object.name);
  if (observed.node && concerns_pods(*observed.node))
    observed.pods = view.by_index<core::Pod>("node", object.name);
  if (observed.pods.empty()) return observed;
  for (const auto& pod : observed.pods)
    if (!is_finished(*pod) && replicated::is_fenced_by_storage(view, *pod))
      observed.fenced_by_storage.insert(pod->metadata.uid);
  const Readiness readiness = readiness_of(*observed.node);
  if (readiness == Readiness::not_ready || readiness == Readiness::lost) {
    observed.health = view.derived<NodeHealthSummary>();
    observed.has_left = membership_of(view.snapshot(), object.name) == Membership::former;
    observed.replaceable = replaceable_pods(view, observed.pods);
  } else if (stall_of(*observed.node)) {
    auto unreported = observed.pods;
    std::erase_if(unreported, [](const auto& pod) { return !is_unreported(*pod); });
    observed.replaceable = replaceable_pods(view, unreported);
  }
  return observed;
}

objects::Plan NodeLifecycleController::reconcile(const Observed& observed, const Inputs& inputs) {
  if (!observed.node) return {};
  Reconciliation reconciliation{observed, inputs};
  reconciliation.start_timers();
  if (reconciliation.timed.empty() && !reconciliation.stalled_since)
    for (const auto& fact : inputs.times->starting_with("")) inputs.times->forget(fact);
  for (const auto& pod : observed.pods) reconciliation.pod(*pod);
  reconciliation.update_node();
  return std::move(reconciliation.plan);
}

}  // namespace shoal::controllers
