#pragma once
// Plans the volumes of a pod: a folder to create, a path of the host, or files with their content.
// Pure; node/agent/volumes writes them. Contents may be secret, so errors never contain them.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/agent/lifecycle/sources.hpp"
#include "node/agent/lifecycle/tracked_pod.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::agent {

struct VolumeFile {
  std::string path;  // relative, without ".." or empty parts
  std::string content;
  uint32_t mode = 0644;
  std::optional<uint32_t> owner = {};  // a user ID; not set: the user of this process
  bool operator==(const VolumeFile&) const = default;
};

// Subfolders of a pod's folder, named as by the kubelet. Backup tools look for volumes there.
inline constexpr const char* empty_dir_volumes = "volumes/kubernetes.io~empty-dir";
inline constexpr const char* csi_volumes = "volumes/kubernetes.io~csi";  // belongs to the drivers
inline constexpr const char* nfs_volumes = "volumes/kubernetes.io~nfs";  // the same
inline constexpr const char* local_volumes = "volumes/kubernetes.io~local-volume";
inline constexpr const char* pinned_sub_paths = "volume-subpaths";

struct VolumePlan {
  enum class Kind : uint8_t { folder, host_path, files, image, persistent } kind = Kind::folder;
  std::string name;
  std::string host_path;          // for Kind::host_path and Kind::persistent
  std::string host_path_type;     // "", Directory, DirectoryOrCreate, File, FileOrCreate, …
  std::vector<VolumeFile> files;  // sorted by path
  bool secret = false;            // private to root
  std::optional<uint32_t> group;  // fsGroup; not applied to host paths
  bool in_memory = false;         // an emptyDir with the medium Memory
  int64_t size_limit_bytes = 0;   // of an emptyDir; 0: none
  bool read_only = false;
  std::string outdated = {};               // why the files cannot be updated and stay as they are
  bool check_all_files = false;            // checks the group even if the top folder has it
  const char* parent = empty_dir_volumes;  // below the pod's folder, unless it has a host_path
  std::string alias = {};  // Kind::persistent is also mounted there, below local_volumes
  bool remote = false;     // any access hangs while its server is down
};

inline constexpr size_t volume_bytes_max = 4u << 20;  // total size of the files in one volume
// The limits for all volumes of a pod together. Folders count as files.
inline constexpr size_t pod_volume_bytes_max = 64u << 20, pod_volume_files_max = 20'000;

// Plans all volumes that this node can create. The error names the volume and what it is waiting
// for.
Result<std::vector<VolumePlan>> plan_volumes(const core::Pod& pod, const Sources& sources);

const char* parent_folder_of(const core::Volume& volume);  // VolumePlan::parent
// Returns the path of a volume: <pod_dir>/<parent>/<name>, or a path of the host.
std::string volume_path(const VolumePlan& plan, const std::string& pod_dir);

// Returns the mounts of a container, taking subPath and subPathExpr into account. Returns
// Code::invalid for a path outside of the volume.
Result<std::vector<runtime::Mount>> mounts_of(const core::Container& container,
                                              const std::vector<VolumePlan>& plans,
                                              const std::string& pod_dir,
                                              const runtime::Pairs& environment);

}  // namespace shoal::agent
