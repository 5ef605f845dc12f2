#pragma once
// The resources that a node keeps free of pods, in the notation of the kubelet's flags. Pure.

#include <map>
#include <string>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::agent {

// If several resources are scarce, the first one is reclaimed.
enum class Signal : uint8_t { memory, pids, node_bytes, node_inodes, image_bytes, image_inodes };

std::string_view name_of(Signal signal);  // such as "memory.available"

struct Threshold {
  int64_t amount = 0;  // bytes, inodes or processes
  double percent = 0;  // of the capacity
  int64_t of(int64_t capacity) const { return amount + int64_t(double(capacity) * percent / 100); }
};
using Thresholds = std::map<Signal, Threshold>;

struct Reserved {
  int64_t cpu_milli = 0, memory_bytes = 0, storage_bytes = 0, pids = 0;
};

struct ResourcePolicy {
  Reserved reserved;
  Thresholds hard = {{Signal::memory, {.amount = 100 << 20}},
                     {Signal::node_bytes, {.percent = 10}},
                     {Signal::node_inodes, {.percent = 5}},
                     {Signal::image_bytes, {.percent = 15}},
                     {Signal::image_inodes, {.percent = 5}}};
  Thresholds soft;
  Duration soft_delay = 90s;      // a soft threshold must be met this long before pods are evicted
  Duration soft_grace_max = 30s;  // limits the grace period of these pods
  Duration transition = 300s;     // a condition stays this long after its threshold was last met
  Duration shutdown_grace_max = 30s;  // limits grace periods when the machine shuts down
};

// Each function parses one entry, such as "memory.available<5%" or "cpu=500m", and changes only
// that value. Accepts any bytes. Errors: invalid.
Status parse_threshold(const std::string& entry, Thresholds& thresholds);
Status parse_reserved(const std::string& entry, Reserved& reserved);

}  // namespace shoal::agent
