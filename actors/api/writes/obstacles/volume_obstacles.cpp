// The obstacles of claims and PersistentVolumes.

#include <fmt/format.h>

#include "actors/api/writes/obstacles/claim_rules.hpp"
#include "actors/api/writes/obstacles/obstacles.hpp"
#include "schema/kinds/core/pod_fields.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"
#include "schema/kinds/storage/storage.hpp"
#include "schema/model/descriptor/equal.hpp"

namespace shoal::api {
namespace {

bool is_built_in_driver(std::string_view driver) {
  return driver == local_path_driver || driver == replicated::driver_name;
}

// Whether the claim may get an existing volume, so that it needs no provisioner. Bound volumes
// count too, because they may belong to earlier claims from the same template.
bool has_static_volume(const objects::View& view, const core::PersistentVolumeClaim& claim,
                       const std::string& class_name) {
  for (const auto& volume : view.list<core::PersistentVolume>("")) {
    const auto& spec = volume->spec;
    if (spec.claimRef && spec.claimRef->name == claim.metadata.name &&
        spec.claimRef->namespace_ == claim.metadata.namespace_)
      return true;
    const bool was_provisioned = spec.claimRef && spec.csi && is_built_in_driver(spec.csi->driver);
    if (!was_provisioned && storage_class_of(*volume) == class_name) return true;
  }
  return false;
}

Obstacle missing_storage_class(const objects::View& view, const std::string& field,
                               const std::string& name) {
  const std::string problem =
      name.empty() ? "the claim has no class, and no PersistentVolume without a class exists"
                   : "the StorageClass " + name + " does not exist";
  if (name == replicated::pool_name)
    return {fails_in_this_cluster, field, problem, "Run shoal storage enable"};
  std::string classes;
  for (const auto& each : view.list<storage::StorageClass>(""))
    classes += (classes.empty() ? "" : " or ") + each->metadata.name;
  if (classes.empty())
    return {fails_in_this_cluster, field, problem, "Create a StorageClass or a PersistentVolume"};
  return {fails_as_written, field, problem, "Set it to " + classes};
}

Obstacle feature_obstacle(const ClaimFeature& feature, const std::string& class_name,
                          const std::string& class_field) {
  Obstacle obstacle{
      fails_in_this_cluster, "spec." + std::string(feature.field),
      fmt::format("volumes of the class {} do not support {}", class_name, feature.name)};
  if (feature.field.empty()) {
    obstacle.field = class_field;
    obstacle.remedy = "Create the StorageClass again without " + feature.name;
  } else if (feature.field == "accessModes") {
    obstacle.remedy = "Use NFS or a CSI driver, or ReadWriteOnce if all pods may share a node";
  } else if (feature.field == "volumeMode") {
    obstacle.remedy = "Use a CSI driver that offers block devices";
  } else if (feature.field.starts_with("dataSource")) {
    obstacle.remedy = "Use replicated volumes or a CSI driver";
  } else {
    obstacle.verdict = fails_as_written;
    obstacle.remedy = "Remove it";
  }
  return obstacle;
}

}  // namespace

Findings examine_claim(const objects::View& view, const core::PersistentVolumeClaim& claim,
                       const std::string& default_class) {
  std::vector<Obstacle> found;
  const std::string& volume = claim.spec.volumeName;
  if (!volume.empty()) {
    if (view.get<core::PersistentVolume>("", volume)) return {};
    found.push_back({fails_as_written, "spec.volumeName",
                     "the PersistentVolume " + volume + " does not exist",
                     "Remove it to get a new volume, or create that PersistentVolume"});
  }
  const std::string name = names_no_class(claim) ? default_class : storage_class_of(claim);
  const std::string field = claim.metadata.annotations.contains(storage_class_key)
                                ? annotation_field(storage_class_key)
                                : "spec.storageClassName";
  auto storage_class = view.get<storage::StorageClass>("", name);
  if (!storage_class) {
    found.push_back(missing_storage_class(view, field, name));
    storage_class = view.get<storage::StorageClass>("", default_class);
  } else if (storage_class->provisioner.starts_with("kubernetes.io/")) {
    found.push_back({fails_in_this_cluster, field,
                     fmt::format("the class {} has no PersistentVolume, and {} creates none", name,
                                 storage_class->provisioner),
                     "Create a PersistentVolume of that class, or use another class"});
  }
  if (storage_class)
    for (const auto& feature : unsupported_features(claim, *storage_class))
      found.push_back(feature_obstacle(feature, storage_class->metadata.name, field));
  if (!found.empty() && has_static_volume(view, claim, name)) found.resize(volume.empty() ? 0 : 1);
  return {std::move(found)};
}

Findings examine_volume(const objects::View& view, const core::PersistentVolume& volume) {
  Findings findings;
  // The types have the same names as in the volumes of a pod.
  for (const auto& field : core::PersistentVolumeSpec::descriptor().fields) {
    const auto* row = find_pod_field(PodRuntime::cri, "Volume." + std::string(field.name));
    if (row && row->support == Support::refused && !schema::is_zero_field(field, &volume.spec))
      findings.obstacles.push_back({fails_in_this_cluster, "spec." + std::string(field.name),
                                    std::string(row->by),
                                    "Install a CSI driver for this storage, and use spec.csi"});
  }
  if (volume.spec.csi)
    note_unknown_driver(view, "spec.csi.driver", volume.spec.csi->driver, findings);
  return findings;
}

void note_unknown_driver(const objects::View& view, const std::string& field,
                         const std::string& driver, Findings& findings) {
  if (!is_built_in_driver(driver) && !view.get<storage::CSIDriver>("", driver))
    findings.notes.push_back(fmt::format(
        "{}: no CSIDriver {} exists; pods can use the volume only if that driver is installed",
        field, driver));
}

}  // namespace shoal::api
