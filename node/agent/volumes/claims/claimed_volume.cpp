#include "node/agent/volumes/claims/claimed_volume.hpp"

#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/controllers/replicated/attachment.hpp"
#include "node/agent/volumes/claims/bound/bound_volume.hpp"
#include "storage/objects/key.hpp"

namespace shoal::agent {
namespace {

constexpr const char* mount_pending = "MountPending";  // the reason of a Cause

Status check_mounted_for(const objects::View& view, const core::PersistentVolume& bound,
                         const core::Pod& pod) {
  const auto volume = view.get<replicated::ReplicatedVolume>("", replicated::handle_of(bound));
  const auto status = volume ? volume->status : replicated::ReplicatedVolumeStatus();
  if (status.writer.phase == replicated::phase::mounted &&
      std::ranges::count(status.writer.pods, pod.metadata.uid))
    return {};
  if (!status.writer.pods.empty() && !std::ranges::count(status.writer.pods, pod.metadata.uid) &&
      std::ranges::count(bound.spec.accessModes, "ReadWriteOncePod"))
    return {Code::unavailable,  // Kubernetes' tests expect these words
            "volume uses the ReadWriteOncePod access mode and is already in use by another pod"};
  const std::string text = "the replicated volume is not yet mounted here";
  if (!status.problem.empty()) return {Code::unavailable, text + ": " + status.problem};
  return {Code::unavailable, text, {.causes = {{.reason = mount_pending}}}};
}

}  // namespace

bool is_mount_pending(const Status& error) {
  return std::ranges::count(error.details().causes, mount_pending, &shoal::Cause::reason) > 0;
}

Status plan_claimed_volume(const objects::View& view, const core::Pod& pod,
                           const core::Volume& volume, const std::string& volumes_dir,
                           VolumePlan& plan) {
  const Status no_drivers(Code::invalid, "CSI drivers need a node with --runtime cri");
  const Status no_nfs(Code::invalid,
                      "NFS needs a node with --runtime cri and a pod that is not static");
  if (volume.csi) return no_drivers;
  if (volume.nfs) return no_nfs;
  SHOAL_ASSIGN(const auto bound, bound_volume(view, pod, volume));
  auto error = [&](const char* what) {
    return Status(Code::invalid, "persistentvolume \"" + bound->metadata.name + "\" " + what);
  };
  const auto& spec = bound->spec;
  const std::string handle = replicated::handle_of(*bound);
  if (spec.csi && handle.empty() && !controllers::local_folder_of(*bound)) return no_drivers;
  if (spec.nfs) return no_nfs;
  if (spec.volumeMode == "Block" || !spec.mountOptions.empty())
    return error("is a block device or has mount options, which only CSI drivers support");
  plan.kind = spec.hostPath ? VolumePlan::Kind::host_path : VolumePlan::Kind::persistent;
  // Velero looks for the name of the PersistentVolume, and appends "mount" if its type is csi.
  if (!spec.hostPath) plan.alias = bound->metadata.name + (spec.csi ? "/mount" : "");
  plan.read_only = volume.persistentVolumeClaim && volume.persistentVolumeClaim->readOnly;
  if (const auto folder = controllers::local_folder_of(*bound)) {
    plan.host_path = volumes_dir + "/" + folder->name;
    plan.host_path_type = controllers::has_folder(*bound) ? "Directory" : "DirectoryOrCreate";
    plan.read_only |= spec.csi->readOnly;
  } else if (!handle.empty()) {
    SHOAL_TRY(check_mounted_for(view, *bound, pod));
    plan.host_path =
        volumes_dir + "/" + replicated::mount_point(handle) + "/" + replicated::data_folder;
    plan.host_path_type = "Directory";
    plan.read_only |= spec.csi->readOnly;
  } else if (spec.local) {
    plan.host_path = spec.local->path;
    plan.host_path_type = "Directory";
  } else if (spec.hostPath) {
    plan.host_path = spec.hostPath->path;
    plan.host_path_type = spec.hostPath->type.value_or("");
  } else {
    return error(
        "has an unsupported type: use csi, nfs, local, hostPath or the StorageClass local-path");
  }
  return {};
}

std::vector<std::string> claim_keys(const core::Pod& pod) {
  std::vector<std::string> keys;
  for (const auto& volume : pod.spec.volumes)
    if (const auto name = controllers::claim_of(pod, volume); !name.empty())
      keys.push_back(objects::key_of(objects::View::kind_of<core::PersistentVolumeClaim>(),
                                     pod.metadata.namespace_, name));
  if (!keys.empty()) keys.emplace_back(replicated_volumes_prefix);
  return keys;
}

}  // namespace shoal::agent
