#include "actors/controllers/job/orphan_pods.hpp"

#include "actors/controllers/framework/ownership.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/outline.hpp"

namespace shoal::controllers {
namespace {

bool is_orphan(const core::Pod& pod, const objects::View& view) {
  if (!is_tracked(pod)) return false;
  const auto& kind = objects::View::kind_of<batch::Job>();
  const auto* owner = controller_of(pod.metadata);
  if (!owner) return true;
  if (owner->kind != kind.kind || owner->apiVersion != kind.api_version) return false;
  const auto job = view.get<batch::Job>(pod.metadata.namespace_, owner->name);
  if (!job || job->metadata.uid != owner->uid) return true;
  return is_finished(*job) && !is_managed_elsewhere(*job);
}

void enqueue_pod(const ObjectChange& seen, const objects::View& view,
                 std::vector<ObjectName>& out) {
  if (seen.after && is_orphan(seen.after->as<core::Pod>(), view))
    out.push_back({seen.kind, seen.metadata().namespace_, seen.metadata().name});
}

}  // namespace

OrphanPodController::Observed OrphanPodController::observe(const objects::View& view,
                                                           const ObjectName& object) {
  Observed observed;
  if (object.kind->kind == "Pod") {
    const auto pod = view.get<core::Pod>(object.namespace_, object.name);
    if (pod && is_orphan(*pod, view)) observed.orphans.push_back(pod);
    return observed;
  }
  observed.orphans = objects::pods_by_outline(
      view, object.name, [&](const core::Pod& pod) { return is_orphan(pod, view); },
      orphan_pods_at_once_max + 1);
  observed.more = observed.orphans.size() > orphan_pods_at_once_max;
  if (observed.more) observed.orphans.pop_back();
  return observed;
}

objects::Plan OrphanPodController::reconcile(const Observed& observed, const Inputs&) {
  objects::Plan plan;
  for (const auto& pod : observed.orphans)
    plan.units.push_back(
        objects::unit_of(without_tracking(*pod), "no Job will count pod " + pod->metadata.name));
  if (observed.more) plan.requeue_after = Duration(0);
  return plan;
}

std::vector<Watch> OrphanPodController::watches() {
  return {watch<core::Pod>(enqueue_pod)};
}

}  // namespace shoal::controllers
