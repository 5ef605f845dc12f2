#include "actors/controllers/persistent_volume/ephemeral_volume.hpp"

#include "actors/controllers/framework/ownership.hpp"
#include "storage/objects/outline.hpp"

namespace shoal::controllers {
namespace {

bool has_ephemeral_volume(const core::Pod& pod) {
  for (const auto& volume : pod.spec.volumes)
    if (volume.ephemeral) return true;
  return false;
}

void enqueue_new_pod(const ObjectChange& seen, const objects::View&, std::vector<ObjectName>& out) {
  if (seen.before) return;  // the volumes of a pod never change
  if (has_ephemeral_volume(seen.after->as<core::Pod>()))
    out.push_back({seen.kind, seen.metadata().namespace_, seen.metadata().name});
}

// A deleted claim frees the name POD-VOLUME, in which any hyphen may be the separator.
void enqueue_pods_by_name(const ObjectChange& seen, const objects::View& view,
                          std::vector<ObjectName>& out) {
  if (seen.after) return;
  const auto& claim = seen.metadata();
  for (size_t end = 0; (end = claim.name.find('-', end + 1)) != std::string::npos;)
    if (const auto name = claim.name.substr(0, end); view.get<core::Pod>(claim.namespace_, name))
      out.push_back({&objects::View::kind_of<core::Pod>(), claim.namespace_, name});
}

core::PersistentVolumeClaim new_claim(const core::Pod& pod, const core::Volume& volume) {
  const auto& from = *volume.ephemeral->volumeClaimTemplate;
  core::PersistentVolumeClaim claim;
  claim.metadata.name = claim_of(pod, volume);
  claim.metadata.namespace_ = pod.metadata.namespace_;
  claim.metadata.labels = from.metadata.labels;
  claim.metadata.annotations = from.metadata.annotations;
  claim.metadata.ownerReferences = {
      controller_reference(objects::View::kind_of<core::Pod>(), pod.metadata)};
  claim.spec = from.spec;
  return claim;
}

}  // namespace

EphemeralVolumeController::Observed EphemeralVolumeController::observe(const objects::View& view,
                                                                       const ObjectName& object) {
  const auto pods = object.kind->namespaced
                        ? std::vector{view.get<core::Pod>(object.namespace_, object.name)}
                        : objects::pods_by_outline(view, object.name, has_ephemeral_volume);
  Observed observed;
  for (const auto& pod : pods) {
    if (!pod || is_terminating(pod->metadata)) continue;
    for (const auto& volume : pod->spec.volumes) {
      if (!volume.ephemeral || !volume.ephemeral->volumeClaimTemplate) continue;
      const auto claim =
          view.get<core::PersistentVolumeClaim>(pod->metadata.namespace_, claim_of(*pod, volume));
      if (!claim || !controlled_by(claim->metadata, pod->metadata.uid))
        observed.push_back({pod, &volume, bool(claim)});
    }
  }
  return observed;
}

objects::Plan EphemeralVolumeController::reconcile(const Observed& observed, const Inputs& inputs) {
  objects::Plan plan;
  for (const auto& [pod, volume, name_taken] : observed) {
    const std::string what = "ephemeral volume " + volume->name;
    if (!name_taken)
      plan.units.push_back(objects::unit_of(objects::create_of(new_claim(*pod, *volume)), what));
    else
      plan.reports.push_back({true, "FailedBinding",
                              what + ": PVC " + claim_of(*pod, *volume) +
                                  " was not created for pod " + pod->metadata.name});
  }
  if (plan.units.empty()) return plan;
  for (const auto& refused : inputs.last.reasons)
    plan.reports.push_back({true, "FailedBinding", refused.why + ": " + refused.status.message()});
  return plan;
}

std::vector<Watch> EphemeralVolumeController::watches() {
  return {watch<core::Pod>(enqueue_new_pod),
          watch<core::PersistentVolumeClaim>(enqueue_pods_by_name)};
}

}  // namespace shoal::controllers
