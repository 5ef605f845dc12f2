// VolumeBinding accepts a node if it can reach the volumes of the pod's bound claims, and if each
// claim that waits for its first consumer can get an existing or a new volume there. It prefers
// nodes whose storage would have the most room left.

#include <algorithm>
#include <set>

#include "actors/api/writes/obstacles/claim_rules.hpp"
#include "actors/scheduler/model/match.hpp"
#include "actors/scheduler/plugins/plugins.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/storage/storage.hpp"

namespace shoal::scheduler {
namespace {

using Claim = core::PersistentVolumeClaim;
using Volume = core::PersistentVolume;

constexpr const char* no_volume = "node(s) didn't find available persistent volumes to bind";

int64_t bytes_of(const api::StringMap<api::Quantity>& amounts) {
  const auto* amount = amounts.get("storage");
  return amount ? amount->value() : 0;
}

bool is_bound(const Claim& claim) {
  return !claim.spec.volumeName.empty() &&
         claim.metadata.annotations.contains("pv.kubernetes.io/bind-completed");
}

bool waits_for_consumer(const Storage& storage, const Claim& claim) {
  const auto* storage_class = storage.class_of(claim);
  return claim.spec.volumeName.empty() && storage_class &&
         storage_class->volumeBindingMode == "WaitForFirstConsumer";
}

schema::LabelSelector selector_of(const Claim& claim, Work& work) {
  if (!claim.spec.selector) return {};
  work.add(lookup_steps * std::ssize(claim.spec.selector->matchLabels));
  for (const auto& expression : claim.spec.selector->matchExpressions)
    work.add(2 * lookup_steps * (1 + std::ssize(expression.values)));
  auto parsed = schema::label_selector_of(*claim.spec.selector);
  return parsed.ok() ? std::move(*parsed) : schema::LabelSelector::nothing();
}

bool reaches(const NodeState& node, const Volume& volume) {
  const auto& affinity = volume.spec.nodeAffinity;
  if (!affinity || !affinity->required) return true;
  return std::ranges::any_of(affinity->required->nodeSelectorTerms, [&](const auto& term) {
    return matches_term(term, node.name, node.labels);
  });
}

// The conditions that also apply to a volume which a user has reserved for the claim.
bool can_hold(const Volume& volume, const Claim& claim) {
  return volume.metadata.deletionTimestamp.is_zero() &&
         bytes_of(volume.spec.capacity) >= bytes_of(claim.spec.resources.requests) &&
         volume.spec.volumeMode.value_or("Filesystem") ==
             claim.spec.volumeMode.value_or("Filesystem") &&
         volume.spec.volumeAttributesClassName.value_or("") ==
             claim.spec.volumeAttributesClassName.value_or("");
}

bool suits(const Volume& volume, const Claim& claim) {
  const auto offered = [&](const auto& mode) {
    return std::ranges::count(volume.spec.accessModes, mode) > 0;
  };
  return volume.status.phase == "Available" &&
         api::storage_class_of(volume) == api::storage_class_of(claim) && can_hold(volume, claim) &&
         std::ranges::all_of(claim.spec.accessModes, offered);
}

bool provisions_for(const storage::StorageClass& storage_class, const NodeState& node) {
  if (storage_class.provisioner == "kubernetes.io/no-provisioner") return false;
  const auto met = [&](const core::TopologySelectorLabelRequirement& wanted) {
    const auto* value = node.labels.get(wanted.key);
    return value && std::ranges::count(wanted.values, *value) > 0;
  };
  const auto& terms = storage_class.allowedTopologies;
  return terms.empty() || std::ranges::any_of(terms, [&](const auto& term) {
           return !term.matchLabelExpressions.empty() &&
                  std::ranges::all_of(term.matchLabelExpressions, met);
         });
}

// Room that a CSI driver has published for new volumes.
struct Capacity {
  schema::LabelSelector nodes;
  int64_t bytes = 0;
};

// Returns the capacities that suffice for a volume, or nothing if the driver publishes none.
std::optional<std::vector<Capacity>> capacities_for(const Storage& storage,
                                                    const storage::StorageClass& storage_class,
                                                    int64_t bytes) {
  const auto* driver = storage.drivers.find(storage_class.provisioner);
  if (!driver || !driver->spec.storageCapacity.value_or(false)) return {};
  std::vector<Capacity> found;
  for (const auto& [key, offer] : storage.capacities.all) {
    if (offer->storageClassName != storage_class.metadata.name || !offer->nodeTopology) continue;
    const auto& limit = offer->maximumVolumeSize ? offer->maximumVolumeSize : offer->capacity;
    if (!limit || limit->value() < bytes) continue;
    if (auto nodes = schema::label_selector_of(*offer->nodeTopology); nodes.ok())
      found.push_back({std::move(*nodes), offer->capacity.value_or(*limit).value()});
  }
  return found;
}

// A claim that waits for its first consumer, and its options on any node.
struct WaitingClaim {
  std::string name;
  int64_t bytes;
  const storage::StorageClass* storage_class;
  const NodeName* selected_node;
  const Volume* reserved;
  std::vector<const Volume*> candidates;  // the smallest first
  std::optional<std::vector<Capacity>> capacities;

  WaitingClaim(const Storage& storage, const Claim& claim, Work& work)
      : name(claim.metadata.name),
        bytes(bytes_of(claim.spec.resources.requests)),
        storage_class(storage.class_of(claim)),
        selected_node(storage.selected_node(claim)),
        reserved(storage.reserved_for(claim)) {
    if (reserved && !can_hold(*reserved, claim)) reserved = nullptr;
    if (reserved || selected_node) return;
    const auto selector = selector_of(claim, work);
    const int64_t steps =
        4 * lookup_steps + steps_to_match(selector) + std::ssize(claim.spec.accessModes);
    if (!work.add(steps * std::ssize(storage.unclaimed()) + std::ssize(storage.capacities.all)))
      return;
    for (const auto& unclaimed : storage.unclaimed())
      if (const auto* volume = storage.volume(unclaimed);
          suits(*volume, claim) && selector.matches(volume->metadata.labels))
        candidates.push_back(volume);
    std::ranges::stable_sort(candidates, {},
                             [](const Volume* volume) { return bytes_of(volume->spec.capacity); });
    capacities = capacities_for(storage, *storage_class, bytes);
  }
};

// The volumes for all waiting claims of a pod on one node.
struct Assignment {
  VolumePlan plan;
  Verdict verdict;
  double requested_bytes = 0, offered_bytes = 0;  // of the claims for which both are known
  std::set<const Volume*> taken;                  // for lookups only

  void add(const WaitingClaim& claim, const NodeState& node, Work& work) {
    plan.unbound.push_back(claim.name);
    if (claim.selected_node || claim.reserved) {
      const bool here =
          claim.selected_node ? *claim.selected_node == node.name : reaches(node, *claim.reserved);
      if (!here) refuse(claim, no_volume);
      return;
    }
    for (const auto* volume : claim.candidates) {
      work.add(2);
      if (reaches(node, *volume) && taken.insert(volume).second)
        return choose(claim, volume->metadata.name, bytes_of(volume->spec.capacity));
    }
    if (!provisions_for(*claim.storage_class, node)) return refuse(claim, no_volume);
    if (!claim.capacities) return choose(claim, "", 0);
    for (const auto& capacity : *claim.capacities) {
      work.add(2);
      if (capacity.nodes.matches(node.labels)) return choose(claim, "", capacity.bytes);
    }
    refuse(claim, "node(s) did not have enough free storage");
  }

  void choose(const WaitingClaim& claim, const std::string& volume, int64_t offered) {
    plan.choices.push_back({claim.name, volume});
    if (offered <= 0) return;
    requested_bytes += double(claim.bytes);
    offered_bytes += double(offered);
  }

  void refuse(const WaitingClaim& claim, const char* reason) {
    if (!verdict) verdict = Refusal{{reason}, false, "claim " + claim.name};
  }
};

class VolumeBinding final : public Relation {
 public:
  VolumeBinding(const Storage& storage, const PodClass& pod, Work& work) : work_(work) {
    for (const auto& use : pod.claims) {
      if (work.is_exhausted()) return;
      const auto* claim = storage.claims.find(use.key);
      if (claim && is_bound(*claim))
        bound_[claim->spec.volumeName] = storage.volume(claim->spec.volumeName);
      else if (claim && waits_for_consumer(storage, *claim))
        waiting_.emplace_back(storage, *claim, work);
    }
    std::ranges::stable_sort(waiting_, {}, &WaitingClaim::bytes);
  }

  Verdict check(const NodeState& node) const override {
    for (const auto& [name, volume] : bound_) {
      if (volume && reaches(node, *volume)) continue;
      return Refusal{
          {volume ? "node(s) didn't match PersistentVolume's node affinity"
                  : "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)"},
          false,
          "volume " + name};
    }
    return assign(node).verdict;
  }

  int64_t score(const NodeState& node) const override {
    const auto assignment = assign(node);
    if (assignment.offered_bytes <= assignment.requested_bytes) return 0;
    return int64_t(score_max * (1 - assignment.requested_bytes / assignment.offered_bytes));
  }

  Assignment assign(const NodeState& node) const {
    Assignment assignment;
    for (const auto& claim : waiting_)
      if (!work_.is_exhausted()) assignment.add(claim, node, work_);
    return assignment;
  }

 private:
  Work& work_;
  std::map<std::string, const Volume*> bound_;  // null: the volume does not exist
  std::vector<WaitingClaim> waiting_;
};

std::optional<std::string> fault_of(const Claim* claim, const ClaimUse& use, const PodClass& pod) {
  const std::string named = "persistentvolumeclaim \"" + use.name + "\"";
  const bool ephemeral = !use.pod_name.empty();
  if (!claim)
    return ephemeral ? "waiting for ephemeral volume controller to create the " + named
                     : named + " not found";
  if (claim->status.phase == "Lost")
    return named + " bound to non-existent persistentvolume \"" + claim->spec.volumeName + "\"";
  if (!claim->metadata.deletionTimestamp.is_zero()) return named + " is being deleted";
  const auto is_pod = [&](const auto& owner) {
    return owner.uid == use.pod_uid && owner.controller.value_or(false);
  };
  if (ephemeral && std::ranges::none_of(claim->metadata.ownerReferences, is_pod))
    return "PVC " + use.key + " was not created for pod " + pod_key(pod.namespace_, use.pod_name) +
           " (pod is not owner)";
  return {};
}

}  // namespace

std::optional<std::string> unusable_claim(const Cluster& cluster, const PodClass& pod) {
  bool unbound = false;
  for (const auto& use : pod.claims) {
    const auto* claim = cluster.storage.claims.find(use.key);
    if (auto fault = fault_of(claim, use, pod)) return fault;
    unbound |= !is_bound(*claim) && !waits_for_consumer(cluster.storage, *claim);
  }
  if (unbound) return "pod has unbound immediate PersistentVolumeClaims";
  return {};
}

std::unique_ptr<Relation> volume_binding(const Cluster& cluster, const PodClass& pod) {
  if (pod.claims.empty()) return nullptr;
  return std::make_unique<VolumeBinding>(cluster.storage, pod, cluster.work);
}

VolumePlan plan_volumes(const Cluster& cluster, const PodClass& pod, const NodeState& node) {
  Work unlimited;  // this repeats work that has stayed within the limit
  auto plan = VolumeBinding(cluster.storage, pod, unlimited).assign(node).plan;
  cluster.work.add(unlimited.steps());
  return plan;
}

}  // namespace shoal::scheduler
