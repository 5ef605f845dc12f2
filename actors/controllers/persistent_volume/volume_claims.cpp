#include "actors/controllers/persistent_volume/volume_claims.hpp"

#include <algorithm>

namespace shoal::controllers {

bool has_same_class(const core::PersistentVolume& volume,
                    const core::PersistentVolumeClaim& claim) {
  return storage_class_of(volume) == storage_class_of(claim);
}

std::string provisioned_name(const core::PersistentVolumeClaim& claim) {
  return "pvc-" + claim.metadata.uid;
}

core::ObjectReference reference_to(const core::PersistentVolumeClaim& claim) {
  core::ObjectReference reference;
  reference.apiVersion = "v1";
  reference.kind = "PersistentVolumeClaim";
  reference.namespace_ = claim.metadata.namespace_;
  reference.name = claim.metadata.name;
  reference.uid = claim.metadata.uid;
  return reference;
}

bool is_reserved_for(const core::PersistentVolume& volume,
                     const core::PersistentVolumeClaim& claim) {
  const auto& reference = volume.spec.claimRef;
  return reference && reference->name == claim.metadata.name &&
         reference->namespace_ == claim.metadata.namespace_ &&
         (reference->uid.empty() || reference->uid == claim.metadata.uid);
}

api::Quantity storage_in(const api::StringMap<api::Quantity>& resources) {
  const auto* amount = resources.get("storage");
  return amount ? *amount : api::Quantity();
}

std::string_view volume_mismatch(const core::PersistentVolume& volume,
                                 const core::PersistentVolumeClaim& claim) {
  const auto& has = volume.spec;
  const auto& wants = claim.spec;
  if (!volume.metadata.deletionTimestamp.is_zero()) return "the volume is marked for deletion";
  if (storage_in(has.capacity) < storage_in(wants.resources.requests))
    return "requested PV is too small";
  if (has.volumeAttributesClassName.value_or("") != wants.volumeAttributesClassName.value_or(""))
    return "volumeAttributesClassName does not match";
  if (has.volumeMode.value_or("Filesystem") != wants.volumeMode.value_or("Filesystem"))
    return "incompatible volumeMode";
  for (const auto& mode : wants.accessModes)
    if (std::ranges::count(has.accessModes, mode) == 0) return "incompatible accessMode";
  return {};
}

}  // namespace shoal::controllers
