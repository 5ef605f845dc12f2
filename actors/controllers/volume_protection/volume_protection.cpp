#include "actors/controllers/volume_protection/volume_protection.hpp"

#include <algorithm>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_index.hpp"
#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

// The node has stopped the pod, or somebody has deleted it by force.
bool is_shut_down(const core::Pod& pod) {
  return is_terminating(pod.metadata) && pod.metadata.deletionGracePeriodSeconds == 0;
}

// A pod without a node does not count, because nodes start no pod whose claim is being deleted.
bool uses(const core::Pod& pod, const core::PersistentVolumeClaim& claim) {
  if (pod.spec.nodeName.empty()) return false;
  return std::ranges::any_of(pod.spec.volumes, [&](const core::Volume& volume) {
    if (claim_of(pod, volume) != claim.metadata.name) return false;
    return volume.persistentVolumeClaim ||
           (!is_shut_down(pod) && controlled_by(claim.metadata, pod.metadata.uid));
  });
}

template <class T>
objects::Plan unprotect(const T& object, std::string_view finalizer) {
  objects::Plan plan;
  T next = object;
  if (std::erase(next.metadata.finalizers, finalizer) == 0) return plan;
  std::string why = next.metadata.name + " is not in use";
  plan.units.push_back(objects::unit_of(objects::update_of(std::move(next)), std::move(why)));
  return plan;
}

void enqueue_claims_of_pod(const ObjectChange& seen, const objects::View& view,
                           std::vector<ObjectName>& out) {
  for (const auto& box : {seen.before, seen.after}) {
    if (!box) continue;
    const auto& pod = box->as<core::Pod>();
    for (const auto& volume : pod.spec.volumes) {
      const auto name = claim_of(pod, volume);
      if (name.empty()) continue;
      const auto claim = view.get<core::PersistentVolumeClaim>(pod.metadata.namespace_, name);
      if (claim && is_terminating(claim->metadata))
        out.push_back({&objects::View::kind_of<core::PersistentVolumeClaim>(),
                       pod.metadata.namespace_, name});
    }
  }
}

// Returns the names of the VolumeAttributesClasses that a volume or claim refers to.
std::vector<std::string> classes_of(const schema::Box& box) {
  if (box.is<core::PersistentVolume>())
    return {box.as<core::PersistentVolume>().spec.volumeAttributesClassName.value_or("")};
  const auto& claim = box.as<core::PersistentVolumeClaim>();
  std::vector<std::string> names{claim.spec.volumeAttributesClassName.value_or(""),
                                 claim.status.currentVolumeAttributesClassName.value_or("")};
  if (const auto& change = claim.status.modifyVolumeStatus)
    names.push_back(change->targetVolumeAttributesClassName);
  return names;
}

bool refers_to(const schema::Box& box, const std::string& attributes) {
  return std::ranges::count(classes_of(box), attributes) > 0;
}

void enqueue_attributes(const ObjectChange& seen, const objects::View& view,
                        std::vector<ObjectName>& out) {
  if (!seen.before) return;
  for (const auto& name : classes_of(*seen.before)) {
    const auto attributes = view.get<storage::VolumeAttributesClass>("", name);
    if (attributes && is_terminating(attributes->metadata))
      out.push_back({&objects::View::kind_of<storage::VolumeAttributesClass>(), "", name});
  }
}

}  // namespace

ClaimProtectionController::Observed ClaimProtectionController::observe(const objects::View& view,
                                                                       const ObjectName& object) {
  auto claim = view.get<core::PersistentVolumeClaim>(object.namespace_, object.name);
  if (!claim || !is_terminating(claim->metadata)) return {};
  const bool used =
      std::ranges::any_of(pods_with_claim(view, object.namespace_, ClaimKind::volume, object.name),
                          [&](const auto& pod) { return uses(*pod, *claim); });
  return {std::move(claim), used};
}

objects::Plan ClaimProtectionController::reconcile(const Observed& observed, const Inputs&) {
  if (!observed.claim || observed.used) return {};
  return unprotect(*observed.claim, "kubernetes.io/pvc-protection");
}

std::vector<Watch> ClaimProtectionController::watches() {
  return {watch<core::Pod>(enqueue_claims_of_pod)};
}

VolumeProtectionController::Observed VolumeProtectionController::observe(const objects::View& view,
                                                                         const ObjectName& object) {
  return view.get<core::PersistentVolume>("", object.name);
}

objects::Plan VolumeProtectionController::reconcile(const Observed& volume, const Inputs&) {
  if (!volume || !is_terminating(volume->metadata) || volume->status.phase == "Bound") return {};
  return unprotect(*volume, "kubernetes.io/pv-protection");
}

AttributesClassProtectionController::Observed AttributesClassProtectionController::observe(
    const objects::View& view, const ObjectName& object) {
  auto attributes = view.get<storage::VolumeAttributesClass>("", object.name);
  if (!attributes || !is_terminating(attributes->metadata)) return {};
  bool used = false;
  for (const auto* kind : {&objects::View::kind_of<core::PersistentVolume>(),
                           &objects::View::kind_of<core::PersistentVolumeClaim>()}) {
    if (used) break;
    view.each(*kind, "", [&](const objects::BoxPtr& box) {
      used = refers_to(*box, object.name);
      return !used;
    });
  }
  return {std::move(attributes), used};
}

objects::Plan AttributesClassProtectionController::reconcile(const Observed& observed,
                                                             const Inputs&) {
  if (!observed.attributes || observed.used) return {};
  return unprotect(*observed.attributes, "kubernetes.io/vac-protection");
}

std::vector<Watch> AttributesClassProtectionController::watches() {
  return {watch<core::PersistentVolume>(enqueue_attributes),
          watch<core::PersistentVolumeClaim>(enqueue_attributes)};
}

}  // namespace shoal::controllers
