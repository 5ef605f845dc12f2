#pragma once
// DisruptionController maintains the status of PodDisruptionBudgets: how many of their pods are
// healthy, and how many may be evicted. An eviction reduces this number in the transaction that
// deletes the pod (actors/api/rest/eviction.cpp). Pure.

#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/policy/disruption.hpp"

namespace shoal::controllers {

struct DisruptionController {
  static constexpr std::string_view name = "disruption";
  using Primary = policy::PodDisruptionBudget;
  struct Observed {
    objects::Typed<policy::PodDisruptionBudget> budget;
    std::vector<objects::Typed<core::Pod>> pods;  // those that the budget selects
    // The sum of the replicas that the pods' controllers should have. An error if a controller does
    // not exist or cannot be scaled.
    Result<int64_t> replicas = 0;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
