#pragma once
// How long a Job waits before it replaces failed pods. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/job/job_pods.hpp"

namespace shoal::controllers {

// The delay after the first failure. It doubles with each further failure.
inline constexpr Duration job_delay_first = std::chrono::seconds(10);
inline constexpr Duration job_delay_max = std::chrono::minutes(10);

// Returns the remaining time until any failed pod may be replaced. It depends on the number of
// failures since the last success.
Duration replacement_delay(const JobPods& pods, const Inputs& inputs);
// The same for Jobs with backoffLimitPerIndex. `failed` is the newest pod of an index.
Duration replacement_delay(const core::Pod& failed, const Inputs& inputs);

}  // namespace shoal::controllers
