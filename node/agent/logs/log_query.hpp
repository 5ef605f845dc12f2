#pragma once
// Converts the query of pods/log to options. Pure.

#include "actors/api/access/request/target.hpp"
#include "node/agent/logs/log_text.hpp"
#include "schema/base/result.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::agent {

// sinceSeconds counts back from `now`, the time of this node. Errors have the code bad_request.
Result<LogOptions> log_options(const api::Query& query, WallTime now);

// Checks the numbers in the query, and that the pod has the container.
Status check_log_query(const core::Pod& pod, const api::Query& query);

bool has_container(const core::Pod& pod, std::string_view name);

}  // namespace shoal::agent
