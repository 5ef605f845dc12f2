#pragma once
// Decides which pods a node evicts or refuses, with the order and messages of the kubelet, and in
// which order it stops its pods when its machine shuts down. Pure.

#include <memory>
#include <tuple>

#include "node/agent/lifecycle/tracked_pod.hpp"
#include "node/agent/resources/eviction/pressure.hpp"

namespace shoal::agent {

inline constexpr int32_t system_priority_min = 2'000'000'000;

struct DiskUsage {
  int64_t bytes = 0, inodes = 0;
  void operator+=(const DiskUsage& other) {
    bytes += other.bytes;
    inodes += other.inodes;
  }
};
struct VolumeUsage {
  DiskUsage used;
  Level bytes, inodes;  // of the file system that contains the volume
};
struct ContainerUsage {
  int64_t memory_bytes = 0;
  DiskUsage layer, logs;
  std::string id;  // runtime::ContainerStats::id
};
struct PodUsage {
  std::shared_ptr<const core::Pod> pod;
  int64_t memory_bytes = 0, pids = 0;  // of the pod's cgroup
  std::map<std::string, ContainerUsage> containers;
  std::map<std::string, DiskUsage> volumes;  // its emptyDir volumes
  DiskUsage runtime_files;  // /etc/hosts and termination messages, which containers can write to
  // The next two count for the ranking, but not for limits.
  DiskUsage other_layer_files;   // of unlisted containers, or deleted but still open
  DiskUsage deleted_files;       // still open, on the disk with logs and emptyDir volumes
  bool layers_outdated = false;  // the layer of a stopped container may be larger than measured
  bool stats_failed = false;     // the runtime has not reported the pod's containers
};

// Static pods and pods with a system priority are neither evicted nor refused under pressure.
bool is_critical(const core::Pod& pod);
std::optional<Rejection> refusal_under(const Pressures& pressures, const core::Pod& pod);

// The pod with the lowest rank is evicted first. `spare` is its request minus its usage.
using EvictionRank = std::tuple<bool, bool, int32_t, int64_t>;
EvictionRank eviction_rank(int32_t priority, int64_t spare);

// Returns the pod to evict first, or null if all are critical.
const PodUsage* choose_victim(const Shortage& shortage, const std::vector<PodUsage>& pods);
// Returns true if a later measurement could spare `chosen`: another pod may come first once its
// layers are known, or files that belong to no running pod may be about to vanish. Only for disks.
bool is_uncertain(const Shortage& shortage, const std::vector<PodUsage>& pods,
                  const PodUsage& chosen);
Eviction eviction_for(const Shortage& shortage, const PodUsage& victim);

// These functions check the sizeLimit of emptyDir volumes and limits of ephemeral-storage.
bool has_storage_limit(const core::Pod& pod);
std::optional<Eviction> exceeded_storage_limit(const PodUsage& usage);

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
