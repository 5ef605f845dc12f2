#pragma once
// Computes the phase of a pod from the state of its containers. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "node/agent/lifecycle/containers.hpp"

namespace shoal::agent {

inline bool is_terminal(std::string_view phase) {
  return phase == "Succeeded" || phase == "Failed";
}

struct PodPhase {
  std::string phase;   // Pending, Running, Succeeded, Failed
  std::string reason;  // DeadlineExceeded
  std::string message;
};
PodPhase phase_of(const PodInput& input, const std::vector<ContainerFacts>& all);

// Whether spec.activeDeadlineSeconds has passed.
bool past_deadline(const PodInput& input);
// Returns the time until the deadline, or nothing if there is none or it has passed.
std::optional<Duration> until_deadline(const PodInput& input);

}  // namespace shoal::agent
