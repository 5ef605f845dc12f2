#pragma once
// Computes where a container's cgroups are and what to write into their files. The input is
// /proc/self/mounts. Supports cgroup v1 (also with cgroup2 mounted next to it), v2, and machines
// without cgroups. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "node/runtime/spec.hpp"

namespace shoal::shim {

enum class CgroupVersion : uint8_t { none, v1, v2 };

struct CgroupLayout {
  CgroupVersion version = CgroupVersion::none;
  // Mount points. v1: empty if the controller is not mounted. v2: all are the same.
  std::string cpu, cpuacct, memory, pids, freezer;
  // Returns each different mount point once, in the order above.
  std::vector<std::string> roots() const;
};

CgroupLayout cgroup_layout(std::string_view proc_mounts);

// Return "<parent>/pod<uid>", the kubelet's name, and "<parent>/pod<uid>/<name>.<attempt>". Two
// containers never share a cgroup.
std::string pod_cgroup(std::string_view parent, std::string_view uid);
std::string container_cgroup(std::string_view parent, std::string_view uid, std::string_view name,
                             uint32_t attempt);

// Converts cpu.shares of cgroup v1 to cpu.weight of v2: maps [2, 262144] to [1, 10000].
int64_t weight_of(int64_t shares);

struct CgroupWrite {
  std::string file;
  std::string value;
  bool operator==(const CgroupWrite&) const = default;
};
// Returns the writes that set a container's limits, in the required order. Resources without a
// limit are omitted.
std::vector<CgroupWrite> limit_writes(const CgroupLayout& layout, std::string_view cgroup,
                                      const runtime::Resources& limits);

// Returns the file that counts OOM kills. oom_kills() reads the number from its content, 0 if there
// is none.
std::string oom_file(const CgroupLayout& layout, std::string_view cgroup);
int64_t oom_kills(std::string_view content);
// Returns the number after a key in a file of "key value" lines (memory.stat, cpu.stat), or 0 if
// the key is missing.
int64_t keyed_number(std::string_view content, std::string_view key);

}  // namespace shoal::shim
