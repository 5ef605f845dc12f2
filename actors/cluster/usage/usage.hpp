#pragma once
// The CPU and memory that pods use. Nodes keep no history: they report the counters of their
// runtimes, and the node that asks computes rates from two reports. Nothing is written to the Raft
// log. Plain values; pure.

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::usage {

using Namespaces = std::set<std::string>;

struct Counters {
  uint64_t cpu_ns = 0;        // since the container started
  uint64_t memory_bytes = 0;  // the working set
  bool operator==(const Counters&) const = default;
};
struct PodSample {
  MonoTime read{};  // comparable only with other samples of the same pod
  std::map<std::string, Counters> containers;
  bool operator==(const PodSample&) const = default;
};
using Samples = std::map<Uid, PodSample>;

struct ContainerUsage {
  int64_t cpu_milli = 0;
  int64_t memory_bytes = 0;
};
struct PodUsage {
  Duration window{};  // the time over which the CPU usage is averaged
  std::map<std::string, ContainerUsage> containers;
};
// The values that a metrics adapter has reported, in thousandths, by the name of the described
// object. External metrics have no such name, and are added up.
using Readings = std::map<std::string, double>;

struct Table {
  Namespaces namespaces;  // those that have been measured
  std::map<Uid, PodUsage> pods;
  std::map<std::string, Result<Readings>> readings = {};  // by the path of the request
};

// Returns the usage of the pods in the last of the rounds, which are ordered by age, oldest first.
// Each pod is compared with its oldest sample that was taken after the last start of one of its
// containers. Pods without such a sample are omitted.
std::map<Uid, PodUsage> rates(std::span<const Samples> rounds);

// Checks a sample from another node, because rates() requires a time that is not negative.
Status check_time(const PodSample& sample);

// The usage of a whole machine is reported among the samples of pods, as a pod with one container
// and with this key.
inline Uid machine_key(const std::string& node) {
  return "node/" + node;
}

// Reads the texts of /proc/stat and /proc/meminfo. Memory that the kernel can reclaim does not
// count. Returns nothing if a value is missing.
std::optional<Counters> machine_counters(const std::string& stat, const std::string& meminfo);

}  // namespace shoal::usage
