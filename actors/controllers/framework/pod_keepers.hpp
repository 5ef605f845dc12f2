#pragma once
// Finds the objects that must be reconciled because a pod has changed, for workloads that own pods
// by a selector. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/replication.hpp"

namespace shoal::controllers {

template <class Keeper>
  requires requires(const Keeper& keeper) { keeper.spec.selector; }
schema::LabelSelector selector_of(const Keeper& keeper) {
  return selector_of(keeper.spec.selector);
}
inline schema::LabelSelector selector_of(const core::ReplicationController& controller) {
  meta::LabelSelector selector;
  selector.matchLabels = controller.spec.selector;
  return selector_of(selector);
}

// Enqueues the controller of the pod before and after the change. A pod without one may be adopted
// by any object that selects it.
template <class Keeper>
void enqueue_keepers(const ObjectChange& seen, const objects::View& view,
                     std::vector<ObjectName>& out) {
  const auto& kind = objects::View::kind_of<Keeper>();
  const auto& namespace_ = seen.metadata().namespace_;
  for (const auto& box : {seen.before, seen.after}) {
    if (!box) continue;
    const auto* owner = controller_of(box->template as<core::Pod>().metadata);
    if (owner && owner->kind == kind.kind) out.push_back({&kind, namespace_, owner->name});
  }
  if (!seen.after || controller_of(seen.metadata())) return;
  for (const auto& keeper : view.list<Keeper>(namespace_))
    if (selector_of(*keeper).matches(seen.metadata().labels))
      out.push_back({&kind, namespace_, keeper->metadata.name});
}

}  // namespace shoal::controllers
