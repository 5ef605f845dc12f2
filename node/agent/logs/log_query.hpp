#pragma once
// The query of pods/log as options. Pure.

#include "actors/access/request/target.hpp"
#include "node/agent/logs/log_text.hpp"
#include "schema/base/result.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::agent {

// `now` is this node's: sinceSeconds counts back from it. An error is bad_request.
Result<LogOptions> log_options(const api::Query& query, WallTime now);

// Checks the numbers in the query, and that the pod has the container.
Status check_log_query(const core::Pod& pod, const api::Query& query);

bool has_container(const core::Pod& pod, std::string_view name);

}  // namespace shoal::agent
