#include "node/agent/volumes/claims/bound/bound_volume.hpp"

#include <algorithm>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/controllers/replicated/writer.hpp"
#include "actors/scheduler/model/match.hpp"

namespace shoal::agent {
namespace {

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
  if (controllers::is_terminating(claim->metadata) && pod.status.podIP.empty())
    return error("is being deleted");
  const auto bound = view.get<core::PersistentVolume>("", claim->spec.volumeName);
  if (claim->status.phase != "Bound" || !bound || !controllers::is_reserved_for(*bound, *claim))
    return error("is not bound");
  if (is_reachable(view, *bound, pod.spec.nodeName)) return bound;
  const std::string why = replicated::handle_of(*bound).empty()
                              ? "is on another node"
                              : "needs a node with the package shoal-storage and the label " +
                                    std::string(replicated::writer_label) + "=true";
  return Status(Code::invalid, "persistentvolume \"" + bound->metadata.name + "\" " + why);
}

}  // namespace shoal::agent
