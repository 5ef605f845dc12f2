#pragma once
// LeaseTable contains the leases of a node's lease-bound pods, in a file that shoald and the guard
// map. It survives both processes, but not a reboot. One thread of shoald writes the leases; any
// process may read them. Nothing here allocates memory. Times are CLOCK_BOOTTIME in nanoseconds.

#include <atomic>
#include <cstdint>
#include <string_view>

namespace shoal::guard {

// Lease-bound pods can fill the table. Further ones do not start.
inline constexpr uint32_t leases_max = 256;
inline constexpr size_t lease_folder_bytes_max = 512;
// The path of the file. The guard sets it for shoald, which passes it on to a new guard.
inline constexpr const char* leases_variable = "SHOAL_GUARD_LEASES";

struct LeaseTable {
  struct Lease {
    std::atomic<int64_t> deadline_ns;
    char pod[56];  // the uid; ends with a zero byte
  };
  char boot_id[40];
  std::atomic<int32_t> fence_pid;  // see fence.hpp; 0: none runs
  char folder_text[lease_folder_bytes_max];
  Lease leases[leases_max];

  // The cgroup folder that has one subfolder for each lease-bound pod. Only a folder or slice named
  // "lease-bound" below /sys/fs/cgroup is accepted, so that damaged memory cannot make the guard
  // kill other processes. Empty: there is none.
  std::string_view folder() const;
  bool set_folder(std::string_view path);

  // Never shortens a lease. Returns false if all leases are in use or the uid is too long.
  bool grant(std::string_view pod, int64_t deadline_ns, int64_t now_ns);
  int64_t deadline_of(std::string_view pod) const;  // 0: it has no lease
  // `name` is a subfolder: the uid "a-b" itself, or the slice "PARENT-a_b.slice".
  int64_t deadline_of_cgroup(std::string_view name) const;
  uint32_t count_valid(int64_t now_ns) const;
};

// Maps the file until the process ends. Creates it if needed, and clears it if it was written
// before the last reboot. Returns null after an error.
LeaseTable* map_leases(const char* file);

}  // namespace shoal::guard
