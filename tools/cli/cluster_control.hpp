#pragma once
// Connects the commands that restart or remove nodes to their cluster.

#include "tools/cli/api_session.hpp"
#include "tools/machines/upgrade/cluster_control.hpp"

namespace shoal::cli {

// The exit code of `shoal node` if the cluster needs the node for its majority.
constexpr int exit_majority_needed = 3;

// The arguments must outlive the result.
std::unique_ptr<upgrade::ClusterControl> control_of(ApiSession& session,
                                                    const Arguments& arguments);

// Returns --timeout, which must be between 1 s and `limit`. The error is bad_request.
Result<Duration> timeout_of(const Arguments& arguments, std::chrono::minutes limit);

// From now on, Ctrl-C ends the process with the advice to repeat the command.
void advise_to_repeat_on_interrupt();

}  // namespace shoal::cli
