#pragma once
// The names and limits of replicated volumes (docs/internals/replicated-volumes.md). Pure.

#include <cstdint>
#include <string>

namespace shoal::replicated {

inline constexpr const char* pool_name = "replicated";  // also that of the StorageClass
inline constexpr const char* driver_name = "replicated.shoal.dev";
// Keeps a ReplicatedVolume until its image is deleted, and the pool until it has no volumes.
inline constexpr const char* data_finalizer = "shoal.dev/replicated-data";
// On a ReplicatedVolume whose image was there first. It gets its space even if the pool is full.
inline constexpr const char* found_annotation = "shoal.dev/found";
// On a ReplicatedVolume: "true" lets e2fsck make repairs that can lose files.
inline constexpr const char* repair_annotation = "shoal.dev/repair";

inline constexpr int wanted_copies = 3;  // also the number of monitors
inline constexpr int64_t volume_bytes_step = 4 << 20, volume_bytes_min = 64 << 20;
inline constexpr int64_t volume_bytes_max = int64_t(1) << 44;
inline constexpr uint16_t monitor_port = 3300, disk_port_min = 6800, disk_port_max = 6831;

// The values of VolumeWriter::phase, in their order.
namespace phase {
inline constexpr const char* assigned = "Assigned";
inline constexpr const char* connected = "Connected";
inline constexpr const char* mounted = "Mounted";
inline constexpr const char* releasing = "Releasing";
inline constexpr const char* fencing = "Fencing";
}  // namespace phase

inline constexpr const char* secrets_namespace = "kube-system";
// It has the keys of the monitors and of the administrator. No worker gets it.
inline std::string pool_secret(const std::string& pool_id) {
  return "shoal-pool-" + pool_id;
}
// It has the key of the current epoch, which opens only this volume.
inline std::string volume_secret(const std::string& volume) {
  return "shoal-volume-" + volume;
}

// Where the writer mounts the file system, relative to its --volumes-dir.
inline std::string mount_point(const std::string& volume) {
  return ".replicated/" + volume + "/mount";
}
// The folder in the file system that pods see. So the path exists only while the volume is mounted.
inline constexpr const char* data_folder = "data";

}  // namespace shoal::replicated
