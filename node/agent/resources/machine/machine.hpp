#pragma once
// Machine measures the resources of a real node and of its pods, and configures the cgroups above
// the pods. All functions block on the file system. Thread safe.

#include "node/agent/resources/eviction/victims.hpp"
#include "node/runtime/cgroup_driver.hpp"
#include "node/runtime/host/cgroup.hpp"
#include "node/runtime/runtime.hpp"

namespace shoal::agent {

int64_t pid_capacity();  // the number of processes and threads that the kernel allows

// Returns nothing unless the path is a folder. If it is no mount point, all its files are visited.
std::optional<VolumeUsage> measure_volume(const std::string& path);

struct Machine {
  ResourcePolicy policy;
  std::string pods_dir;
  std::string pods_cgroup;  // "/shoal/kubepods"; empty: no cgroups
  runtime::CgroupDriver driver = {};
  runtime::Resources pods_limits = {};  // of that cgroup: the capacity minus what is reserved
  std::string reserve_folder = {};      // empty: the runtime needs no disk space to remove a pod
  shim::CgroupLayout layout = shim::host_cgroups();

  // Memory and PIDs are the smaller of what the machine and the cgroup of all pods have left.
  Levels levels(const std::string& image_folder) const;
  // Applies pods_limits, and gives each QoS class the CPU weight of its pods.
  Status configure_cgroups(const std::vector<std::shared_ptr<const core::Pod>>& pods) const;

  // A file in the pod's folder lets an eviction continue after a restart, if it can be created.
  void record_eviction(const Uid& pod, const Eviction& eviction) const;
  std::map<Uid, Eviction> recorded_evictions() const;
  // Saves the priority and the storage request in the pod's folder, for evict_from_full_disk().
  void record_rank(const core::Pod& pod) const;
  // For a disk that is too full to open the replica. Chooses one of the pods that alone use more
  // than the hard threshold, kills it, deletes its files and records its eviction.
  std::optional<Uid> evict_from_full_disk() const;

  void keep_reserve() const;
  void release_reserve() const;  // only if the disk is full

  // Returns the cgroups below that of the pod, relative to the root of each hierarchy.
  std::vector<std::string> container_cgroups(const Uid& pod) const;
  // Returns /proc/PID/net/dev of a process of the pod, or an empty text.
  std::string network_counters(const Uid& pod) const;
  void measure_cgroup(PodUsage& usage) const;
  void measure_files(
      PodUsage& usage) const;  // visits every file in logs, layers and emptyDir volumes
};

// Adds the figures of the runtime, if it has any.
void add_stats(PodUsage& usage, const Result<std::vector<runtime::ContainerStats>>& stats);

}  // namespace shoal::agent
