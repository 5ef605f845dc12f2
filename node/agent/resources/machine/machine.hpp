#pragma once
// Machine measures the resources of a real node and of its pods, and configures the cgroups above
// the pods. All functions block on the file system. Thread safe.

#include "node/agent/resources/eviction/victims.hpp"
#include "node/runtime/cgroup_driver.hpp"
#include "node/runtime/runtime.hpp"
#include "node/runtime/shim/host/cgroup.hpp"

namespace shoal::agent {

int64_t pid_capacity();  // the number of processes and threads that the kernel allows

// Returns nothing unless the path is a folder. If it is not a mount point, all its files are
// visited.
std::optional<VolumeUsage> measure_volume(const std::string& path);

struct Machine {
  ResourcePolicy policy;
  std::string pods_dir;
  std::string pods_cgroup;  // "/shoal/kubepods"; empty: no cgroups
  runtime::CgroupDriver driver = {};
  std::string data_dir = {};            // contains the reserve of shoald; empty: none
  std::string reserve_folder = {};      // empty: the runtime needs no disk space to remove a pod
  runtime::Resources pods_limits = {};  // of pods_cgroup: the capacity minus what is reserved
  shim::CgroupLayout layout = shim::host_cgroups();

  // For memory and PIDs, returns what is left on the machine or in the cgroup of all pods,
  // whichever is less. `image_folder` is nothing until the runtime has named it, and empty if it
  // has no images.
  Levels levels(const std::optional<std::string>& image_folder) const;
  // Applies pods_limits, and gives each QoS class the CPU weight of its pods.
  Status configure_cgroups(const std::vector<std::shared_ptr<const core::Pod>>& pods) const;

  // A file in the pod's folder lets an eviction continue after a restart, if it can be created.
  void record_eviction(const Uid& pod, const Eviction& eviction) const;
  std::map<Uid, Eviction> recorded_evictions() const;
  // Saves the priority and the storage request in the pod's folder, for make_room_to_start().
  void record_rank(const core::Pod& pod) const;

  bool is_disk_full() const;  // so full that shoald may be unable to run
  // Call this before the replica is opened. If the disk is full, it chooses a pod that alone uses
  // more than the hard threshold, kills it, deletes its files and records its eviction. If there is
  // none and shoald keeps restarting, it releases the runtime's reserve. After further restarts, it
  // evicts pods that are not critical until the disk has room, because a process can hold space
  // that cannot be measured. It counts the restarts in `memory_folder`, on another disk. Returns
  // the evicted pods.
  std::vector<Uid> make_room_to_start(const std::string& memory_folder) const;

  void keep_reserves() const;    // recreates the disk reserves of the runtime and of shoald
  void release_reserve() const;  // frees the runtime's reserve if the disk is full

  // Returns the child cgroups of the pod, relative to the root of each hierarchy.
  std::vector<std::string> container_cgroups(const Uid& pod) const;
  // Returns /proc/PID/net/dev of a process of the pod, or an empty text.
  std::string network_counters(const Uid& pod) const;
  void measure_cgroup(PodUsage& usage) const;
  // Visits every file in logs, emptyDir volumes and the layers of the containers in `usage`.
  void measure_files(PodUsage& usage) const;
  // Adds the layers of running containers that `usage` lacks, and deleted files that the pod keeps
  // open.
  void measure_unreported_files(PodUsage& usage) const;
};

// Adds the statistics of the runtime to `usage`. If there are none, records whether the request
// failed.
void add_stats(PodUsage& usage, const Result<std::vector<runtime::ContainerStats>>& stats);

}  // namespace shoal::agent
