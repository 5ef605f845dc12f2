#pragma once
// Decides which pods a node evicts or refuses, with the order and messages of the kubelet. Pure.

#include <memory>
#include <tuple>

#include "node/agent/lifecycle/memory.hpp"
#include "node/agent/resources/eviction/pressure.hpp"

namespace shoal::agent {

struct DiskUsage {
  int64_t bytes = 0, inodes = 0;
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
  DiskUsage runtime_files;   // /etc/hosts and termination messages, which containers can write to
  DiskUsage stopped_layers;  // count for the ranking, but not for limits
  bool layers_outdated = false;  // a container has stopped since its layer was measured
};

// Static pods and pods with a system priority are neither evicted nor refused under pressure.
bool is_critical(const core::Pod& pod);
std::optional<Rejection> refusal_under(const Pressures& pressures, const core::Pod& pod);

// The pod with the lowest rank is evicted first. `spare` is its request minus its usage.
using EvictionRank = std::tuple<bool, bool, int32_t, int64_t>;
EvictionRank eviction_rank(int32_t priority, int64_t spare);

// Returns the pod to evict first, or null if all are critical.
const PodUsage* choose_victim(const Shortage& shortage, const std::vector<PodUsage>& pods);
// Returns true if another pod could come before `chosen` once its layers have been measured again.
bool is_uncertain(const Shortage& shortage, const std::vector<PodUsage>& pods,
                  const PodUsage& chosen);
Eviction eviction_for(const Shortage& shortage, const PodUsage& victim);

// Both concern the sizeLimit of emptyDir volumes and limits of ephemeral-storage.
bool has_storage_limit(const core::Pod& pod);
std::optional<Eviction> exceeded_storage_limit(const PodUsage& usage);

}  // namespace shoal::agent
