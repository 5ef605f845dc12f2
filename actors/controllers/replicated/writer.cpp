#include "actors/controllers/replicated/writer.hpp"

#include <algorithm>

#include "schema/kinds/core/lease_bound.hpp"

namespace shoal::replicated {
namespace {

std::vector<std::string> admitted_pods(const VolumeWriter& writer, const Demand& demand) {
  std::vector<std::string> uids;
  for (const auto& pod : demand.pods)
    if (pod.node == writer.node && std::ranges::count(writer.pods, pod.uid))
      uids.push_back(pod.uid);
  for (const auto& pod : demand.pods)
    if (pod.node == writer.node && pod.can_start && !std::ranges::count(uids, pod.uid) &&
        (!demand.one_pod || uids.empty()))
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

}  // namespace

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
    return writer;
  }
  // A pod that was deleted by force may still run, so a job does not inherit its attachment.
  const bool serves_job = writer.pods.empty() && (demand.job == Demand::Job::restore ||
                                                  (demand.job == Demand::Job::backup && !has_pod));
  writer.pods = admitted_pods(writer, demand);
  if (!writer.pods.empty()) return writer;
  if (!serves_job) writer.phase = phase::releasing;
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
