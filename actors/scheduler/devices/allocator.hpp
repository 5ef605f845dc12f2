#pragma once
// Chooses devices for all requests of a pod on one node, by a search with backtracking. Pure.

#include "actors/scheduler/devices/offers.hpp"
#include "actors/scheduler/model/plugin.hpp"

namespace shoal::scheduler {

inline constexpr size_t devices_per_claim_max = 32;  // as in Kubernetes
inline constexpr size_t devices_per_pod_max = 256;   // limits the depth of the search

// Each step of a CEL expression and each device that the search tries costs one unit of a budget.
// One attempt to schedule a pod gets the first amount, and each node gets at least the second.
inline constexpr int64_t allocation_budget_of_pod = 1'000'000;
inline constexpr int64_t allocation_budget_of_node = 500;

struct Pick {
  const Demand* demand;
  const Alternative* alternative;
  const Offer* offer;
};

// Fills `picks`, or returns why the node does not fit.
Verdict allocate(const Inventory& inventory, const std::vector<Demand>& demands,
                 const Offers& offers, int64_t& budget, std::vector<Pick>& picks);

// Returns status.allocation for one of the claims.
resource::AllocationResult allocation_of(const resource::ResourceClaim& claim,
                                         const std::vector<Pick>& picks, const NodeState& node);

}  // namespace shoal::scheduler
