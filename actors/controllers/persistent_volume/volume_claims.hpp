#pragma once
// The relations between pods, claims and volumes. Pure.

#include "actors/api/writes/obstacles/claim_rules.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

using api::selected_node_key;
using api::storage_class_of;

// Annotation of claims: who must create the volume.
inline constexpr std::string_view provisioner_key = "volume.kubernetes.io/storage-provisioner";
// Annotation of volumes: who created the volume, and must delete it.
inline constexpr std::string_view provisioned_by_key = "pv.kubernetes.io/provisioned-by";

// The name that provisioners give to the volume of a claim.
std::string provisioned_name(const core::PersistentVolumeClaim& claim);
core::ObjectReference reference_to(const core::PersistentVolumeClaim& claim);
// Whether the claimRef of the volume names this claim. It need not contain a uid.
bool is_reserved_for(const core::PersistentVolume& volume,
                     const core::PersistentVolumeClaim& claim);

// Returns why the volume is too small or otherwise unfit for the claim; empty if it fits. Ignores
// the selector and the storage class.
std::string_view volume_mismatch(const core::PersistentVolume& volume,
                                 const core::PersistentVolumeClaim& claim);
bool has_same_class(const core::PersistentVolume& volume, const core::PersistentVolumeClaim& claim);
// Returns the value of `storage`, or zero.
api::Quantity storage_in(const api::StringMap<api::Quantity>& resources);

}  // namespace shoal::controllers
