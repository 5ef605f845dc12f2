#include "actors/controllers/pod_garbage/pod_garbage.hpp"

#include <algorithm>

#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/pod_removal.hpp"
#include "actors/controllers/framework/stable_pods.hpp"
#include "actors/controllers/framework/unreachable_pods.hpp"
#include "actors/controllers/replicated/writer.hpp"
#include "schema/kinds/core/node.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::controllers {
namespace {

const std::string absence_prefix = "absence of ";

void push_pod_namespace(const std::string& namespace_, std::vector<ObjectName>& out) {
  out.push_back({&objects::View::kind_of<core::Namespace>(), "", namespace_});
}

bool is_absent(const objects::View& view, const NodeName& node) {
  return !view.snapshot().get(objects::key_of(objects::View::kind_of<core::Node>(), "", node));
}

bool is_garbage(const objects::View& view, const core::Pod& pod) {
  if (awaits_only_finalizers(pod)) return false;
  return pod.spec.nodeName.empty() ? !pod.metadata.deletionTimestamp.is_zero()
                                   : is_absent(view, pod.spec.nodeName);
}

bool counts_as_ended(const core::Pod& pod) {
  return is_finished(pod) && pod.metadata.deletionTimestamp.is_zero();
}

// Counting keys is cheap, so the pods of most namespaces are never read.
bool may_have_surplus(const objects::View& view, const std::string& namespace_) {
  const auto& kind = objects::View::kind_of<core::Pod>();
  return view.snapshot().count(objects::prefix_of(kind, namespace_)) > ended_pods_max;
}

void find_surplus(const objects::View& view, const std::string& namespace_,
                  PodGarbageController::Observed& observed) {
  if (!may_have_surplus(view, namespace_)) return;
  std::vector<std::pair<api::Time, std::string>> ended;
  objects::each_pod_outline(view, namespace_, [&](const core::Pod& pod) {
    if (counts_as_ended(pod)) ended.emplace_back(pod.metadata.creationTimestamp, pod.metadata.name);
    return true;
  });
  if (ended.size() <= ended_pods_max) return;
  const size_t surplus = ended.size() - ended_pods_max;
  observed.more |= surplus > garbage_pods_at_once_max;
  std::ranges::sort(ended);
  ended.resize(std::min(surplus, garbage_pods_at_once_max));
  for (const auto& [created, name] : ended)
    observed.surplus.push_back(objects::get_pod_outline(view, namespace_, name));
}

void enqueue_for_garbage_pod(const ObjectChange& seen, const objects::View& view,
                             std::vector<ObjectName>& out) {
  if (!seen.after) return;
  const auto& pod = seen.after->as<core::Pod>();
  const auto& namespace_ = pod.metadata.namespace_;
  if (is_garbage(view, pod) || (counts_as_ended(pod) && may_have_surplus(view, namespace_)))
    push_pod_namespace(namespace_, out);
}

void enqueue_pods_of_node(const ObjectChange& seen, const objects::View& view,
                          std::vector<ObjectName>& out) {
  if (seen.before && seen.after) return;
  for (const auto& pod : view.by_index<core::Pod>("node", seen.metadata().name))
    push_pod_namespace(pod->metadata.namespace_, out);
}

void plan_without_node(core::Pod pod, const PodGarbageController::Observed& observed,
                       const Inputs& inputs, objects::Plan& plan) {
  const auto has_come = [&](WallTime when) {
    const Duration left = when - inputs.now;
    if (left > Duration(0)) plan.requeue_after = std::min(plan.requeue_after.value_or(left), left);
    return left <= Duration(0);
  };
  const std::string name = pod.metadata.name, node = pod.spec.nodeName;
  const Membership membership = observed.absent_nodes.at(node);
  const bool is_lease_bound =
      core::is_lease_bound(pod) || observed.fenced_by_storage.contains(pod.metadata.uid);
  const WallTime absent = inputs.times->seen(absence_prefix + node);
  WallTime since = inputs.times->stamped("creation of " + pod.metadata.uid,
                                         wall_of(pod.metadata.creationTimestamp));
  if (membership != Membership::former && !is_lease_bound) since = std::max(since, absent);
  if (!has_come(since + absent_node_grace)) {
    if (membership == Membership::former && drop_stale_address(pod, inputs.now, plan)) return;
    if (membership == Membership::none || !is_ready(pod) ||
        !has_come(absent + absent_member_ready_max))
      return;
    set_not_ready(pod, objects::node_not_ready_reason, inputs.now);
    return plan.units.push_back(objects::unit_of(objects::update_status_of(std::move(pod)),
                                                 name + " is not ready: its node does not exist"));
  }
  if (is_lease_bound) return remove_after_lease(pod, inputs.now, inputs, plan);
  constexpr Disruption node_is_absent{"DeletionByPodGC", "The node of the pod does not exist"};
  plan.units.push_back(objects::unit_of(remove_abandoned(pod, node_is_absent, inputs.now),
                                        name + " is of node " + node + ", which does not exist"));
  plan.units.back().reports.push_back(
      eviction_report(pod, "NodeDeleted", "node " + node + " does not exist"));
}

}  // namespace

std::vector<Watch> PodGarbageController::watches() {
  return {watch<core::Pod>(enqueue_for_garbage_pod), watch<core::Node>(enqueue_pods_of_node)};
}

PodGarbageController::Observed PodGarbageController::observe(const objects::View& view,
                                                             const ObjectName& object) {
  Observed observed;
  const auto& kind = objects::View::kind_of<core::Pod>();
  view.snapshot().scan(
      objects::prefix_of(kind, object.name), {}, [&](const store::ObjectPtr& stored) {
        const auto node = std::ranges::find(stored->indexes, "node", &log::IndexKey::index);
        const bool has_node = node != stored->indexes.end() && !node->value.empty();
        if (has_node && !is_absent(view, node->value)) return true;
        const auto box = view.get(kind, object.name, objects::split_key(stored->key).name);
        if (!box) return true;
        const auto& pod = box->as<core::Pod>();
        if (!is_garbage(view, pod)) return true;
        observed.more = observed.lost.size() == garbage_pods_at_once_max;
        if (!observed.more) observed.lost.push_back({{box, &pod}, {}});
        return !observed.more;
      });
  for (const auto& pod : observed.lost)
    if (const auto& node = pod->spec.nodeName; !node.empty())
      observed.absent_nodes[node] = membership_of(view.snapshot(), node);
  for (const auto& pod : observed.lost)
    if (replicated::is_fenced_by_storage(view, *pod))
      observed.fenced_by_storage.insert(pod->metadata.uid);
  find_surplus(view, object.name, observed);
  return observed;
}

objects::Plan PodGarbageController::reconcile(const Observed& observed, const Inputs& inputs) {
  objects::Plan plan;
  for (const auto& fact : inputs.times->starting_with(absence_prefix))
    if (!observed.absent_nodes.contains(fact.substr(absence_prefix.size())))
      inputs.times->forget(fact);
  for (const auto& pod : observed.lost) {
    if (pod->spec.nodeName.empty())
      plan.units.push_back(objects::unit_of(remove_abandoned(*pod, {}, inputs.now),
                                            pod->metadata.name + " will never have a node"));
    else
      plan_without_node(*pod, observed, inputs, plan);
  }
  for (const auto& pod : observed.surplus)
    plan.units.push_back(
        objects::unit_of(objects::remove_of(*pod),
                         pod->metadata.name + " is among the oldest pods that have ended"));
  if (observed.more && !plan.units.empty()) plan.requeue_after = Duration(0);
  return plan;
}

}  // namespace shoal::controllers
