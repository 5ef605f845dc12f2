#include "actors/controllers/node_lifecycle/node_lifecycle.hpp"

#include <algorithm>

#include "actors/controllers/lease_expiry.hpp"
#include "actors/controllers/node_lifecycle/node_condition.hpp"
#include "actors/controllers/node_lifecycle/toleration.hpp"
#include "actors/controllers/ownership.hpp"
#include "actors/controllers/pod_removal.hpp"
#include "actors/objects/operation.hpp"
#include "actors/objects/outline.hpp"

namespace shoal::controllers {
namespace {

// Changes of other nodes do not cause a reconcile of this one.
constexpr Duration check_other_nodes_every = std::chrono::seconds(5);

// The result is shared, because all nodes ask when none is ready.
struct ReadyNodes {
  static constexpr std::string_view sources[] = {"/nodes/"};
  static ReadyNodes derive(const objects::View& view) {
    ReadyNodes found;
    objects::each_node_outline(view, [&](const core::Node& node) {
      found.any = readiness_of(node) == Readiness::ready;
      return !found.any;
    });
    return found;
  }
  bool any = false;
};

bool concerns_pods(const core::Node& node) {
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

core::PodCondition* ready_condition(core::Pod& pod) {
  for (auto& condition : pod.status.conditions) {
    if (condition.type == "Ready") return &condition;
  }
  return nullptr;
}

// The state of a node, and the changes that follow from it for each of its pods.
struct Look {
  const core::Node& node;
  Readiness readiness;
  std::vector<core::Taint> taints;
  std::vector<TimedTaint> timed;
  WallTime now;
  FactTimes& times;
  objects::Plan plan;

  bool full() const { return plan.units.size() >= node_pods_at_once_max; }
  void look_again_at(WallTime when) {
    auto wait = std::max<Duration>(when - now, Duration(0));
    if (!plan.look_again || wait < *plan.look_again) plan.look_again = wait;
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
    bool going = !pod.metadata.deletionTimestamp.is_zero();
    if (!going) return must_leave_at(pod.spec.tolerations, timed);
    if (!may_force(pod) || awaits_only_finalizers(pod)) return {};
    const auto grace = pod.metadata.deletionGracePeriodSeconds.value_or(0);
    if (grace == 0) return now;
    const auto asked = wall_of(pod.metadata.deletionTimestamp) - std::chrono::seconds(grace);
    return times.stamped("deletion of " + pod.metadata.uid, asked) + std::chrono::seconds(grace);
  }

  void evict(const core::Pod& pod) {
    constexpr Disruption tainted{"DeletionByTaintManager",
                                 "The pod does not tolerate a NoExecute taint of its node"};
    auto operation = may_force(pod) ? remove_abandoned(pod, node_is_lost, now)
                                    : remove_disrupted(pod, tainted, now);
    plan.units.push_back(objects::unit_of(
        std::move(operation), "evict " + pod.metadata.name + " from " + node.metadata.name));
  }

  void mark_not_ready(const core::Pod& pod) {
    if (readiness != Readiness::not_ready && readiness != Readiness::lost) return;
    core::Pod next = pod;
    auto* condition = ready_condition(next);
    if (!condition || condition->status != "True") return;
    condition->status = "False";
    condition->reason = "NodeNotReady";
    condition->lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(now));
    plan.units.push_back(objects::unit_of(objects::update_status_of(std::move(next)),
                                          pod.metadata.name + " is not ready: its node is not"));
  }

  void pod(const core::Pod& pod, const Inputs& inputs) {
    auto leaves = leaves_at(pod);
    if (readiness == Readiness::lost && core::is_lease_bound(pod))
      return remove_after_lease(pod, leaves, inputs, plan);
    if (leaves && *leaves <= now) return evict(pod);
    mark_not_ready(pod);
    if (leaves) look_again_at(*leaves);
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
  if (!observed.pods.empty() && readiness_of(*observed.node) == Readiness::not_ready)
    observed.no_node_is_ready = !view.derived<ReadyNodes>()->any;
  return observed;
}

objects::Plan NodeLifecycleController::reconcile(const Observed& observed, const Inputs& inputs) {
  if (!observed.node) return {};
  const auto& node = *observed.node;
  Look look{
      node, readiness_of(node), wanted_taints(node, inputs.now), {}, inputs.now, *inputs.times, {}};
  for (const auto& taint : look.taints) {
    if (taint.effect != "NoExecute") continue;
    const std::string fact = "taint " + taint.key + taint.value + taint.timeAdded.to_string();
    if (observed.no_node_is_ready && taint.key == not_ready_taint) {
      inputs.times->forget(fact);
      look.look_again_at(inputs.now + check_other_nodes_every);
    } else {
      look.timed.push_back({taint, inputs.times->seen(fact)});
    }
  }
  look.taint();
  for (const auto& pod : observed.pods) {
    if (look.full()) {
      look.look_again_at(inputs.now);
      break;
    }
    look.pod(*pod, inputs);
  }
  return std::move(look.plan);
}

}  // namespace shoal::controllers
