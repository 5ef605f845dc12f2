#pragma once
// The usage of a whole machine. It is reported among the samples of pods, as a pod with one
// container. Pure.

#include <optional>

#include "actors/cluster/usage/usage.hpp"

namespace shoal::usage {

inline Uid machine_key(const std::string& node) {
  return "node/" + node;
}

// Reads the texts of /proc/stat and /proc/meminfo. Memory that the kernel can reclaim does not
// count. Returns nothing if a value is missing.
std::optional<Counters> machine_counters(const std::string& stat, const std::string& meminfo);

}  // namespace shoal::usage
