#include "actors/controllers/replicated/writer.hpp"

#include <algorithm>

#include "schema/kinds/core/lease_bound.hpp"
#include "storage/planted/marks.hpp"

namespace shoal::replicated {
namespace {

std::vector<std::string> admitted_pods(const VolumeWriter& writer, const Demand& demand) {
  std::vector<std::string> uids;
  for (const auto& pod : demand.pods)
    if (pod.node == writer.node && std::ranges::count(writer.pods, pod.uid))
      uids.push_back(pod.uid);
  // A pod that was deleted by force may still run, so its successor needs a new epoch.
  if (uids.empty() && !writer.pods.empty()) return {};
  const auto is_admitted = [&](const std::string& uid) {
    return std::ranges::count(uids, uid) > 0;
  };
  for (const auto& pod : demand.pods)
    if (pod.node == writer.node && pod.can_start && !is_admitted(pod.uid) &&
        std::ranges::none_of(pod.waits_for, is_admitted) && (!demand.one_pod || uids.empty()))
      uids.push_back(pod.uid);
  std::ranges::sort(uids);
  return uids;
}

// Whether the pod's replacement on another node cannot see what the pod writes there.
bool is_private_or_read_only(const core::Volume& volume) {
  return volume.emptyDir || volume.ephemeral || volume.hostPath || volume.configMap ||
         volume.secret || volume.projected || volume.downwardAPI || volume.image ||
         (volume.nfs && volume.nfs->readOnly) ||
         (volume.csi && volume.csi->readOnly.value_or(false));
}

bool is_mounted_read_only(const core::PodSpec& spec, const core::Volume& volume) {
  bool is_mounted = false;
  for (const auto* containers : {&spec.initContainers, &spec.containers})
    for (const auto& container : *containers)
      for (const auto& mount : container.volumeMounts) {
        if (mount.name != volume.name) continue;
        if (!mount.readOnly) return false;
        is_mounted = true;
      }
  return is_mounted;
}

bool writes_exclusively(const core::PodSpec& spec, const core::PersistentVolumeClaim& claim) {
  const auto* shared = claim.metadata.annotations.get(shared_annotation);
  if (shared && *shared == "true") return false;
  return std::ranges::any_of(spec.volumes, [&](const core::Volume& volume) {
    const auto& source = volume.persistentVolumeClaim;
    return source && source->claimName == claim.metadata.name && !source->readOnly &&
           !is_mounted_read_only(spec, volume);
  });
}

struct PodOrigin {
  std::string workload;  // empty if the pod has no controller
  std::string revision;  // differs between the templates of a workload
};

PodOrigin origin_of_pod(const core::Pod& pod) {
  for (const auto& owner : pod.metadata.ownerReferences) {
    if (!owner.controller.value_or(false)) continue;
    PodOrigin origin{owner.kind + "/" + owner.name, owner.uid};
    // The names of a Deployment's ReplicaSets differ only in this hash.
    const auto* hash = pod.metadata.labels.get("pod-template-hash");
    if (hash && origin.workload.ends_with(*hash))
      origin.workload.resize(origin.workload.size() - hash->size());
    if (const auto* revision = pod.metadata.labels.get("controller-revision-hash"))
      origin.revision += *revision;
    return origin;
  }
  return {};
}

}  // namespace

std::string exclusive_claim(const objects::View& view, const std::string& namespace_,
                            const core::PodSpec& spec) {
  for (const auto& volume : spec.volumes) {
    if (!volume.persistentVolumeClaim) continue;
    const auto claim =
        view.get<core::PersistentVolumeClaim>(namespace_, volume.persistentVolumeClaim->claimName);
    if (!claim || !writes_exclusively(spec, *claim)) continue;
    const auto bound = view.get<core::PersistentVolume>("", claim->spec.volumeName);
    if (bound && !handle_of(*bound).empty()) return claim->metadata.name;
  }
  return "";
}

bool must_wait_for(const core::Pod& pod, const core::Pod& holder,
                   const core::PersistentVolumeClaim& claim) {
  if (!writes_exclusively(pod.spec, claim)) return false;
  const PodOrigin own = origin_of_pod(pod), other = origin_of_pod(holder);
  return !own.workload.empty() && own.workload == other.workload &&
         (own.revision != other.revision || !holder.metadata.deletionTimestamp.is_zero());
}

VolumeWriter next_writer(VolumeWriter writer, const Demand& demand) {
  const auto first = std::ranges::find(demand.pods, true, &Demand::Pod::can_start);
  const bool has_pod = first != demand.pods.end();
  if (writer.phase.empty()) {
    writer.node = has_pod ? first->node : demand.job_node;
    if (!writer.node.empty()) writer.phase = phase::assigned;
    writer.pods = admitted_pods(writer, demand);
    return writer;
  }
  if (writer.phase == phase::fencing) return writer;
  if (writer.phase == phase::releasing) {
    if (!demand.writer_is_alive || demand.release_is_overdue) writer.phase = phase::fencing;
    mark(planted::Mark::release_given_up, writer.phase == phase::fencing);
    return writer;
  }
  // A pod that was deleted by force may still run, so a job does not inherit its attachment.
  const bool serves_job = writer.pods.empty() && (demand.job == Demand::Job::restore ||
                                                  (demand.job == Demand::Job::backup && !has_pod));
  writer.pods = admitted_pods(writer, demand);
  if (!writer.pods.empty()) return writer;
  if (!serves_job) writer.phase = phase::releasing;
  mark(planted::Mark::dead_writer_fenced, !demand.writer_is_alive);
  if (!demand.writer_is_alive) writer.phase = phase::fencing;
  return writer;
}

bool is_fenced_by_storage(const objects::View& view, const core::Pod& pod) {
  const auto* choice = pod.metadata.annotations.get(core::lease_bound_annotation);
  if (choice && *choice == "false") return false;
  bool has_replicated = false;
  for (const auto& volume : pod.spec.volumes) {
    if (is_private_or_read_only(volume)) continue;
    if (!volume.persistentVolumeClaim) return false;
    const auto claim = view.get<core::PersistentVolumeClaim>(
        pod.metadata.namespace_, volume.persistentVolumeClaim->claimName);
    const auto bound = view.get<core::PersistentVolume>("", claim ? claim->spec.volumeName : "");
    if (!bound || handle_of(*bound).empty()) return false;
    has_replicated = true;
  }
  return has_replicated;
}

}  // namespace shoal::replicated
