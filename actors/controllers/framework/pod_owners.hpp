#pragma once
// Finds the objects that must be reconciled because a pod has changed, for workloads that own pods
// by a selector. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/replication.hpp"

namespace shoal::controllers {

template <class Workload>
  requires requires(const Workload& workload) { workload.spec.selector; }
schema::LabelSelector selector_of(const Workload& workload) {
  return selector_of(workload.spec.selector);
}
inline schema::LabelSelector selector_of(const core::ReplicationController& controller) {
  meta::LabelSelector selector;
  selector.matchLabels = controller.spec.selector;
  return selector_of(selector);
}

// Enqueues the controller of the pod before and after the change. A pod without one may be adopted
// by any object that selects it.
template <class Workload>
void enqueue_pod_owners(const ObjectChange& seen, const objects::View& view,
                        std::vector<ObjectName>& out) {
  const auto& kind = objects::View::kind_of<Workload>();
  const auto& namespace_ = seen.metadata().namespace_;
  for (const auto& box : {seen.before, seen.after}) {
    if (!box) continue;
    const auto* owner = controller_of(box->template as<core::Pod>().metadata);
    if (owner && owner->kind == kind.kind) out.push_back({&kind, namespace_, owner->name});
  }
  if (!seen.after || controller_of(seen.metadata())) return;
  for (const auto& workload : view.list<Workload>(namespace_))
    if (selector_of(*workload).matches(seen.metadata().labels))
      out.push_back({&kind, namespace_, workload->metadata.name});
}

}  // namespace shoal::controllers
