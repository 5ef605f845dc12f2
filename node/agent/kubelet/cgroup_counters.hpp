#pragma once
// Reads the kernel's counters for the cgroup of a container, with cgroup v1 or v2. Pure.

#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace shoal::kubelet {

struct DiskCounters {
  int64_t reads = 0, writes = 0, read_bytes = 0, written_bytes = 0;
  bool operator==(const DiskCounters&) const = default;
};

struct CgroupCounters {
  std::string cgroup;  // its path
  int64_t used_bytes = 0, rss_bytes = 0, cache_bytes = 0, swap_bytes = 0;
  int64_t oom_kills = 0, threads = 0;
  int64_t periods = 0, throttled_periods = 0, throttled_ns = 0;  // 0 without a CPU limit
  std::map<std::string, DiskCounters> disks;                     // by "MAJOR:MINOR"
};

// `read` returns the content of a cgroup file, such as memory.stat, or an empty string. Accepts any
// text.
CgroupCounters parse_cgroup_counters(bool v2, const std::function<std::string(const char*)>& read);

}  // namespace shoal::kubelet
