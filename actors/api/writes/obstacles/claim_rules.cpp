#include "actors/api/writes/obstacles/claim_rules.hpp"

#include "schema/kinds/replicated/replicated_names.hpp"
#include "schema/kinds/storage/storage.hpp"

namespace shoal::api {

std::string storage_class_of(const core::PersistentVolumeClaim& claim) {
  const auto* annotated = claim.metadata.annotations.get(storage_class_key);
  return annotated ? *annotated : claim.spec.storageClassName.value_or("");
}

std::string storage_class_of(const core::PersistentVolume& volume) {
  const auto* annotated = volume.metadata.annotations.get(storage_class_key);
  return annotated ? *annotated : volume.spec.storageClassName;
}

bool names_no_class(const core::PersistentVolumeClaim& claim) {
  return !claim.spec.storageClassName && !claim.metadata.annotations.contains(storage_class_key);
}

std::vector<ClaimFeature> unsupported_features(const core::PersistentVolumeClaim& claim,
                                               const storage::StorageClass& storage_class) {
  const bool is_local = storage_class.provisioner == local_path_driver;
  if (!is_local && storage_class.provisioner != replicated::driver_name) return {};
  const auto& spec = claim.spec;
  std::vector<ClaimFeature> all;
  if (is_local && storage_class.volumeBindingMode != "WaitForFirstConsumer" &&
      !claim.metadata.annotations.contains(selected_node_key))
    all.push_back({"", "volumeBindingMode Immediate"});
  for (const auto& mode : spec.accessModes)
    if (mode.ends_with("Many")) all.push_back({"accessModes", mode});
  if (spec.volumeMode == "Block") all.push_back({"volumeMode", "volumeMode Block"});
  if (spec.selector) all.push_back({"selector", "selectors"});
  if (is_local && (spec.dataSource || spec.dataSourceRef))
    all.push_back({spec.dataSource ? "dataSource" : "dataSourceRef", "data sources"});
  if (!spec.volumeAttributesClassName.value_or("").empty())
    all.push_back({"volumeAttributesClassName", "volume attributes classes"});
  if (!storage_class.parameters.empty()) all.push_back({"", "parameters"});
  if (!is_local && !storage_class.allowedTopologies.empty())
    all.push_back({"", "allowed topologies"});
  if (!storage_class.mountOptions.empty()) all.push_back({"", "mount options"});
  return all;
}

}  // namespace shoal::api
