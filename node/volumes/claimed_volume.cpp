#include "node/volumes/claimed_volume.hpp"

#include <algorithm>

#include "actors/controllers/ownership.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "actors/objects/key.hpp"
#include "actors/scheduler/match.hpp"

namespace shoal::agent {
namespace {

Result<objects::Typed<core::PersistentVolume>> bound_volume(const objects::View& view,
                                                            const core::Pod& pod,
                                                            const core::Volume& volume) {
  const auto name = controllers::claim_of(pod, volume);
  auto error = [&](const char* what) {
    return Status(Code::unavailable, "persistentvolumeclaim \"" + name + "\" " + what);
  };
  const auto claim = view.get<core::PersistentVolumeClaim>(pod.metadata.namespace_, name);
  if (!claim) return error("not found");
  if (volume.ephemeral && !controllers::controlled_by(claim->metadata, pod.metadata.uid))
    return error("was not created for this pod");
  // A pod that has already started keeps its claim, and needs it when a container restarts.
  if (controllers::is_going(claim->metadata) && pod.status.podIP.empty())
    return error("is being deleted");
  const auto bound = view.get<core::PersistentVolume>("", claim->spec.volumeName);
  if (claim->status.phase != "Bound" || !bound || !controllers::is_reserved_for(*bound, *claim))
    return error("is not bound");
  return bound;
}

// Pods can be assigned to a node without the scheduler.
bool is_reachable(const objects::View& view, const core::PersistentVolume& volume,
                  const std::string& node_name) {
  if (const auto folder = controllers::local_folder_of(volume)) return folder->node == node_name;
  const auto& affinity = volume.spec.nodeAffinity;
  if (!affinity || !affinity->required) return true;
  const auto node = view.get<core::Node>("", node_name);
  return node && std::ranges::any_of(affinity->required->nodeSelectorTerms, [&](const auto& term) {
           return scheduler::matches_term(term, node_name, node->metadata.labels);
         });
}

}  // namespace

Status plan_claimed_volume(const objects::View& view, const core::Pod& pod,
                           const core::Volume& volume, const std::string& volumes_dir,
                           VolumePlan& plan) {
  SHOAL_ASSIGN(const auto bound, bound_volume(view, pod, volume));
  auto error = [&](const char* what) {
    return Status(Code::invalid, "persistentvolume \"" + bound->metadata.name + "\" " + what);
  };
  const auto& spec = bound->spec;
  if (!is_reachable(view, *bound, pod.spec.nodeName)) return error("is on another node");
  if (spec.volumeMode == "Block" || !spec.mountOptions.empty())
    return error("is a block device or has mount options, which are not supported");
  plan.kind = spec.hostPath ? VolumePlan::Kind::host_path : VolumePlan::Kind::persistent;
  plan.read_only = volume.persistentVolumeClaim && volume.persistentVolumeClaim->readOnly;
  if (const auto folder = controllers::local_folder_of(*bound)) {
    plan.host_path = volumes_dir + "/" + folder->name;
    plan.host_path_type = "DirectoryOrCreate";
    plan.read_only |= spec.csi->readOnly;
  } else if (spec.local) {
    plan.host_path = spec.local->path;
    plan.host_path_type = "Directory";
  } else if (spec.hostPath) {
    plan.host_path = spec.hostPath->path;
    plan.host_path_type = spec.hostPath->type.value_or("");
  } else {
    return error("has an unsupported type: use local, hostPath or the StorageClass local-path");
  }
  return {};
}

std::vector<std::string> claim_keys(const core::Pod& pod) {
  std::vector<std::string> keys;
  for (const auto& volume : pod.spec.volumes)
    if (const auto name = controllers::claim_of(pod, volume); !name.empty())
      keys.push_back(objects::key_of(objects::View::kind_of<core::PersistentVolumeClaim>(),
                                     pod.metadata.namespace_, name));
  return keys;
}

}  // namespace shoal::agent
