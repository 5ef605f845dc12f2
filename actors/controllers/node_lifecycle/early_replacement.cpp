#include "actors/controllers/node_lifecycle/early_replacement.hpp"

#include <algorithm>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/node_lifecycle/node_condition.hpp"
#include "actors/scheduler/model/match.hpp"
#include "actors/scheduler/plugins/plugins.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/core/lease_bound.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/replication.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::controllers {
namespace {

// If this many matching nodes are full, the scheduler has to search the others.
constexpr size_t nodes_tried_max = 100;

bool opts_out(const meta::ObjectMeta& metadata) {
  const auto* value = metadata.annotations.get(early_replacement_annotation);
  return value && *value == "false";
}

template <class Owner>
objects::Typed<Owner> controller(const objects::View& view, const meta::ObjectMeta& child) {
  const auto* reference = controller_of(child);
  if (!reference) return {};
  auto owner = view.get<Owner>(child.namespace_, reference->name);
  return owner && owner->metadata.uid == reference->uid ? owner : objects::Typed<Owner>();
}

// Returns the spec of the pod's replacement, or null if its owners do not replace it early.
std::shared_ptr<const core::PodSpec> replacement_of(const objects::View& view,
                                                    const core::Pod& pod) {
  const auto agrees = [](const auto& owner) {
    return !is_terminating(owner->metadata) && !opts_out(owner->metadata);
  };
  if (const auto set = controller<apps::ReplicaSet>(view, pod.metadata); set && agrees(set)) {
    const auto deployment = controller<apps::Deployment>(view, set->metadata);
    if (deployment && (!agrees(deployment) || deployment->spec.strategy.type == "Recreate"))
      return nullptr;
    return {set.value, &set->spec.template_.spec};
  }
  const auto owner = controller<core::ReplicationController>(view, pod.metadata);
  if (!owner || !agrees(owner) || !owner->spec.template_) return nullptr;
  return {owner.value, &owner->spec.template_->spec};
}

// Returns the node affinities of the pod's volumes, or nothing if a volume cannot be shared.
std::optional<std::vector<core::NodeSelector>> shared_volumes(const objects::View& view,
                                                              const core::Pod& pod) {
  std::vector<core::NodeSelector> affinities;
  const auto is_exclusive = [](const auto& mode) { return mode.starts_with("ReadWriteOnce"); };
  for (const auto& volume : pod.spec.volumes) {
    if (volume.ephemeral && volume.ephemeral->volumeClaimTemplate &&
        std::ranges::any_of(volume.ephemeral->volumeClaimTemplate->spec.accessModes, is_exclusive))
      return std::nullopt;
    if (!volume.persistentVolumeClaim) continue;
    const auto claim = view.get<core::PersistentVolumeClaim>(
        pod.metadata.namespace_, volume.persistentVolumeClaim->claimName);
    if (!claim || std::ranges::any_of(claim->spec.accessModes, is_exclusive)) return std::nullopt;
    const auto bound = view.get<core::PersistentVolume>("", claim->spec.volumeName);
    if (bound && bound->spec.nodeAffinity && bound->spec.nodeAffinity->required)
      affinities.push_back(*bound->spec.nodeAffinity->required);
  }
  return affinities;
}

// The room on the ready nodes. It applies those filters of the scheduler that need only one node at
// a time, so a pod that passes may still turn out to be unschedulable.
class FreeRoom {
 public:
  explicit FreeRoom(const objects::View& view) : view_(view) {}

  // Reserves room for the pod on the first node that has it.
  bool take(const scheduler::PodClass& pod, const std::vector<core::NodeSelector>& volumes) {
    size_t tried = 0;
    bool found = false;
    objects::each_node_outline(view_, [&](const core::Node& node) {
      if (matches(pod, volumes, node))
        found = ++tried > nodes_tried_max || take_on(load(node.metadata.name), pod);
      return !found;
    });
    return found;
  }

 private:
  struct Load {
    scheduler::NodeState node;
    std::vector<std::pair<std::string, scheduler::Labels>> pods;  // namespace and labels
    void add(const scheduler::PodClass& pod) {
      node.count(pod, 1);
      pods.emplace_back(pod.namespace_, pod.labels);
    }
  };

  static bool matches(const scheduler::PodClass& pod,
                      const std::vector<core::NodeSelector>& volumes, const core::Node& node) {
    const auto& metadata = node.metadata;
    const auto reaches = [&](const core::NodeSelector& volume) {
      return std::ranges::any_of(volume.nodeSelectorTerms, [&](const auto& term) {
        return scheduler::matches_term(term, metadata.name, metadata.labels);
      });
    };
    return readiness_of(node) == Readiness::ready &&
           scheduler::allows_node(pod, metadata.name, metadata.labels) &&
           !scheduler::untolerated_taint(pod, node.spec.taints) &&
           std::ranges::all_of(volumes, reaches);
  }

  static bool repels(const scheduler::AffinityTerm& term, const Load& load) {
    if (!load.node.labels.contains(term.topology_key)) return false;
    return std::ranges::any_of(load.pods, [&](const auto& other) {
      return (term.all_namespaces || std::ranges::count(term.namespaces, other.first) > 0) &&
             term.pods.matches(other.second);
    });
  }

  static bool take_on(Load& load, const scheduler::PodClass& pod) {
    if (scheduler::node_unschedulable(pod, load.node) || scheduler::node_ports(pod, load.node) ||
        scheduler::node_resources_fit(pod, load.node) ||
        std::ranges::any_of(pod.apart, [&](const auto& term) { return repels(term, load); }))
      return false;
    load.add(pod);
    return true;
  }

  Load& load(const NodeName& name) {
    const auto [at, fresh] = loads_.try_emplace(name);
    if (!fresh) return at->second;
    if (const auto node = view_.get<core::Node>("", name)) at->second.node.describe(*node);
    for (const auto& pod : view_.by_index<core::Pod>("node", name))
      if (is_active(*pod)) at->second.add(scheduler::class_of(*pod));
    return at->second;
  }

  const objects::View& view_;
  std::map<NodeName, Load> loads_;
};

}  // namespace

ReplaceablePods replaceable_pods(const objects::View& view,
                                 const std::vector<objects::Typed<core::Pod>>& pods) {
  ReplaceablePods found;
  FreeRoom room(view);
  // The replacements of these pods may not have a node yet.
  for (const auto& pod : pods)
    if (is_active(*pod) && objects::move_of(*pod) == objects::Move::node_lost)
      room.take(scheduler::class_of(*pod), {});
  for (const auto& pod : pods) {
    if (!is_active(*pod) || objects::move_of(*pod) != objects::Move::none ||
        core::is_lease_bound(*pod) || opts_out(pod->metadata))
      continue;
    const auto spec = replacement_of(view, *pod);
    if (!spec || !spec->nodeName.empty()) continue;
    const auto volumes = shared_volumes(view, *pod);
    const auto cls = scheduler::class_of(*pod);
    if (volumes && std::ranges::all_of(cls.disks, &scheduler::DiskUse::shareable) &&
        room.take(cls, *volumes))
      found[pod->metadata.uid] = spec->tolerations;
  }
  return found;
}

}  // namespace shoal::controllers
