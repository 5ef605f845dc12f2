// Finds out who wants a volume, and plans the next step of its writer.

#include <algorithm>

#include "actors/cluster/backup/rules/volume_names.hpp"
#include "actors/cluster/rules/node_liveness.hpp"
#include "actors/controllers/framework/pod_index.hpp"
#include "actors/controllers/framework/pod_removal.hpp"
#include "actors/controllers/replicated/writer.hpp"
#include "actors/controllers/replicated_volume/parts.hpp"
#include "storage/objects/outline.hpp"

namespace shoal::controllers::replicated_volume {
namespace {

// A fence drops what the pod has not synced, so a node that is alive gets time to flush that.
constexpr Duration release_patience = std::chrono::minutes(3);
// Each failed attachment costs a key and an entry in Ceph's blocklist.
constexpr Duration attach_backoff = std::chrono::seconds(3);

bool has_live_node(const View& view, const std::string& name) {
  const auto node = objects::get_node_outline(view, name);
  return node && is_alive(*node);
}

bool can_mount(const View& view, const std::string& name) {
  const auto node = objects::get_node_outline(view, name);
  return node && is_alive(*node) && has_writer_label(*node);
}

// A node with a disk has Ceph's programs, and is no worker. Each epoch tries another one.
std::string node_for_job(const View& view, const StoragePool& pool, const ReplicatedVolume& data) {
  std::vector<std::string> nodes;
  for (const auto& disk : pool.status.disks)
    if (disk.up && can_mount(view, disk.node)) nodes.push_back(disk.node);
  const size_t turn = size_t(data.status.writer.epoch) + size_t(data.metadata.name.back());
  return nodes.empty() ? "" : nodes[turn % nodes.size()];
}

void add_pods(const View& view, const Claim& claim, Demand& demand) {
  auto pods =
      pods_with_claim(view, claim.metadata.namespace_, ClaimKind::volume, claim.metadata.name);
  std::ranges::stable_sort(pods, {},
                           [](const auto& pod) { return pod->metadata.creationTimestamp; });
  std::erase_if(pods, [](const auto& pod) {
    return pod->spec.nodeName.empty() || is_finished(*pod) || awaits_only_finalizers(*pod);
  });
  for (const auto& pod : pods) {
    const std::string& node = pod->spec.nodeName;
    demand.pods.push_back({pod->metadata.uid, node, is_active(*pod) && can_mount(view, node)});
    for (const auto& other : pods)
      if (other->spec.nodeName == node && must_wait_for(*pod, *other, claim))
        demand.pods.back().waits_for.push_back(other->metadata.uid);
  }
  demand.one_pod |= std::ranges::count(claim.spec.accessModes, "ReadWriteOncePod") > 0;
}

Demand demand_for(const View& view, const Space& space, const ReplicatedVolume& data) {
  if (space.is_lost(data)) return {.writer_is_alive = false};
  Demand demand{.writer_is_alive = has_live_node(view, data.status.writer.node)};
  for (const auto& volume : persistent_volumes_of(view, data.metadata.name)) {
    const auto claim = bound_claim(view, *volume);
    if (!claim) continue;
    add_pods(view, *claim, demand);
    const auto& annotations = volume->metadata.annotations;
    if (annotations.contains(backup_due_annotation)) demand.job = Demand::Job::backup;
    if (annotations.contains(backup::restore_annotation)) demand.job = Demand::Job::restore;
  }
  if (demand.job != Demand::Job::none && space.pool)
    demand.job_node = node_for_job(view, *space.pool, data);
  return demand;
}

}  // namespace

bool has_writer_label(const core::Node& node) {
  const auto* value = node.metadata.labels.get(writer_label);
  return value && *value == "true";
}

bool is_alive(const core::Node& node) {
  return std::ranges::none_of(node.status.conditions, [](const auto& each) {
    return (each.type == "Ready" && each.status == "Unknown") ||
           (each.type == cluster::stalled_condition && each.status == "True");
  });
}

Plan plan_writer(const View& view, ReplicatedVolume data, const Inputs& inputs) {
  const auto space = view.derived<Space>();
  const VolumeWriter writer = data.status.writer;
  if (writer.phase.empty() && !space->is_usable(data)) return {};
  const Duration age = inputs.now - inputs.times->seen(data.metadata.uid + " " + writer.phase +
                                                       std::to_string(writer.epoch));
  if (writer.phase.empty() && !data.status.problem.empty() && age < attach_backoff)
    return {.requeue_after = attach_backoff - age};
  Demand demand = demand_for(view, *space, data);
  demand.release_is_overdue = age >= release_patience;
  const VolumeWriter next = next_writer(writer, demand);
  if (next == writer)
    return writer.phase == phase::releasing ? Plan{.requeue_after = release_patience - age}
                                            : Plan();
  data.status.writer = next;
  return plan_of(objects::update_status_of(std::move(data)),
                 "the volume is " + next.phase + " on " + next.node);
}

}  // namespace shoal::controllers::replicated_volume
