// The plugin PersistentVolumeClaimResize. A claim can only grow if its class allows it.

#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/obstacles/claim_rules.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/storage/storage.hpp"

namespace shoal::api {
namespace {

bool can_grow(const objects::View& view, const core::PersistentVolumeClaim& next,
              const core::PersistentVolumeClaim& old) {
  const std::string name = storage_class_of(next);
  if (name.empty() || name != storage_class_of(old)) return false;
  const auto found = view.get<storage::StorageClass>("", name);
  return found && found->allowVolumeExpansion.value_or(false);
}

}  // namespace

Status check_claim_size(AdmissionRequest& request) {
  if (!request.updates<core::PersistentVolumeClaim>()) return {};
  const auto& next = request.object->as<core::PersistentVolumeClaim>();
  const auto& old = request.old->as<core::PersistentVolumeClaim>();
  const auto* size = next.spec.resources.requests.get("storage");
  const auto* before = old.spec.resources.requests.get("storage");
  if (!size || (before && *size <= *before)) return {};
  if (old.status.phase != "Bound")
    return refuse(request, "Only bound persistent volume claims can be expanded");
  if (can_grow(request.view, next, old)) return {};
  return refuse(request,
                "only dynamically provisioned pvc can be resized and the storageclass that "
                "provisions the pvc must support resize");
}

}  // namespace shoal::api
