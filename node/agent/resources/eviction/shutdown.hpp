#pragma once
// Decides in which order a node stops its pods when its machine shuts down. Pure.

#include "node/agent/resources/eviction/victims.hpp"

namespace shoal::agent {

// After its grace period, a group of pods gets this long to be killed, reported and cleaned up.
inline constexpr Duration shutdown_cleanup_max = 10s;

// The longest time that one group of pods takes if each pod may use `grace_max` to stop.
inline Duration shutdown_group_time_max(Duration grace_max) {
  return grace_max + shutdown_cleanup_max;
}

// The longest time that a shutdown takes: first the ordinary pods stop, then the critical ones.
inline Duration shutdown_time_max(Duration grace_max) {
  return 2 * shutdown_group_time_max(grace_max);
}

// Returns the pods to stop when the shutdown has lasted for `elapsed`. Critical pods come last,
// because the others may need them to stop: they provide volumes, or collect logs.
std::map<Uid, Eviction> shutdown_victims(
    const std::vector<std::shared_ptr<const core::Pod>>& remaining, Duration elapsed,
    Duration grace_max);

}  // namespace shoal::agent
