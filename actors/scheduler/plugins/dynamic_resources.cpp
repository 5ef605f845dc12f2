// DynamicResources accepts a node if it can reach the devices of the pod's allocated
// ResourceClaims, and if it has devices for all other claims. It prefers nodes on which requests
// get an earlier alternative of their firstAvailable.

#include <algorithm>

#include "actors/scheduler/devices/allocator.hpp"
#include "actors/scheduler/devices/reservations.hpp"
#include "actors/scheduler/plugins/plugins.hpp"

namespace shoal::scheduler {
namespace {

constexpr size_t claim_consumers_max = 256;
// The steps of Work for a unit of the allocator's budget, for a byte of the selectors that are
// parsed, and for a device that is offered.
constexpr int64_t budget_unit_steps = 10, demand_byte_steps = 8, offer_steps = 16;

// Requires that unusable_resource_claim() has found no problem, except for missing classes.
Result<std::vector<Demand>> demands_of(const Inventory& inventory, const PodClass& pod,
                                       Work& work) {
  std::vector<Demand> demands;
  int64_t bytes = 0;
  Status status;
  for (const auto& use : pod.resource_claims)
    if (const auto* claim = inventory.claim(use.key); status.ok() && !claim->status.allocation)
      status = add_demands(inventory, *claim, demands, bytes);
  work.add(demand_byte_steps * bytes);
  SHOAL_TRY(status);
  return demands;
}

class DynamicResources final : public Relation {
 public:
  DynamicResources(const Inventory& inventory, const PodClass& pod, Work& work)
      : inventory_(inventory),
        pod_(pod),
        work_(work),
        demands_(*demands_of(inventory, pod, work)) {}

  Verdict check(const NodeState& node) const override { return outcome_on(node).verdict; }
  int64_t score(const NodeState& node) const override { return outcome_on(node).score; }

 private:
  struct Outcome {
    Verdict verdict;
    int64_t score = 0;
  };

  const Outcome& outcome_on(const NodeState& node) const {
    const auto [at, added] = outcomes_.try_emplace(node.position);
    if (added) at->second = try_node(node);
    return at->second;
  }

  Outcome try_node(const NodeState& node) const {
    for (const auto& use : pod_.resource_claims) {
      const auto& allocation = inventory_.claim(use.key)->status.allocation;
      if (allocation && allocation->nodeSelector && !selects_node(*allocation->nodeSelector, node))
        return {Refusal{{"resourceclaim not available on the node"}, false, "claim " + use.name}};
    }
    if (demands_.empty()) return {};
    const Offers offers = offers_for(inventory_, node);
    std::vector<Pick> picks;
    const int64_t before = budget_ = std::max(budget_, allocation_budget_of_node);
    Outcome outcome{allocate(inventory_, demands_, offers, budget_, picks)};
    work_.add(budget_unit_steps * (before - budget_) + offer_steps * std::ssize(offers.all));
    const Demand* previous = nullptr;
    for (const Pick& pick : picks) {
      if (pick.demand == previous) continue;
      previous = pick.demand;
      outcome.score += &pick.demand->alternatives.back() - pick.alternative;
    }
    return outcome;
  }

  const Inventory& inventory_;
  const PodClass& pod_;
  Work& work_;
  const std::vector<Demand> demands_;
  mutable int64_t budget_ = allocation_budget_of_pod;
  mutable std::map<size_t, Outcome> outcomes_;  // by the position of the node
};

}  // namespace

std::optional<std::string> unusable_resource_claim(const Cluster& cluster, const PodClass& pod) {
  if (pod.resource_claims.empty()) return {};
  for (const auto& use : pod.resource_claims) {
    if (use.key.empty())
      return "waiting for a ResourceClaim from resourceclaimtemplate \"" + use.name + "\"";
    const std::string named = "resourceclaim \"" + use.name + "\"";
    const auto* claim = cluster.devices.claim(use.key);
    if (!claim) return named + " not found";
    if (!claim->metadata.deletionTimestamp.is_zero()) return named + " is being deleted";
    const auto& owners = claim->metadata.ownerReferences;
    if (!use.pod_name.empty() &&
        !std::ranges::count(owners, use.pod_uid, &meta::OwnerReference::uid))
      return named + " was not created for this pod";
    if (claim->status.reservedFor.size() >= claim_consumers_max)
      return named + " is in use by " + std::to_string(claim_consumers_max) + " pods";
  }
  if (const auto demands = demands_of(cluster.devices, pod, cluster.work); !demands.ok())
    return demands.status().message();
  return {};
}

std::unique_ptr<Relation> dynamic_resources(const Cluster& cluster, const PodClass& pod) {
  if (pod.resource_claims.empty()) return nullptr;
  return std::make_unique<DynamicResources>(cluster.devices, pod, cluster.work);
}

std::vector<ClaimPtr> assume_devices(Inventory& inventory, const PendingPod& pod,
                                     const NodeState& node) {
  Work repeated;
  const auto demands = demands_of(inventory, *pod.cls, repeated);
  const Offers offers = offers_for(inventory, node);
  std::vector<Pick> picks;
  int64_t budget = INT32_MAX;  // this repeats a search that has succeeded within its budget
  allocate(inventory, *demands, offers, budget, picks);
  std::vector<ClaimPtr> claims;
  for (const auto& use : pod.cls->resource_claims) {
    const auto& claim = *inventory.claim(use.key);
    auto next = std::make_shared<resource::ResourceClaim>(claim);
    if (!claim.status.allocation)
      next->status.allocation.emplace() = allocation_of(claim, picks, node);
    reserve_for(pod, *next);
    claims.push_back(std::move(next));
  }
  for (size_t i = 0; i < claims.size(); ++i)
    inventory.assume(pod.cls->resource_claims[i].key, claims[i]);
  return claims;
}

}  // namespace shoal::scheduler
