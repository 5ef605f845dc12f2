#pragma once
// The podFailurePolicy and the successPolicy of a Job. Pure.

#include <optional>
#include <string>

#include "actors/controllers/job/index_set.hpp"
#include "schema/kinds/batch/batch.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

struct FailureAction {
  bool counts = true;        // towards backoffLimit and backoffLimitPerIndex
  bool fails_index = false;  // whatever backoffLimitPerIndex is
  std::string fails_job;     // why the failure ends the Job; empty if it does not
};
// Finds the first rule that matches a failed pod. Without one, the failure counts.
FailureAction failure_action_of(const core::Pod& failed, const batch::Job& job);

// Returns the position of the first rule of the successPolicy that is met.
std::optional<size_t> met_success_rule(const batch::Job& job, const IndexSet& succeeded);

}  // namespace shoal::controllers
