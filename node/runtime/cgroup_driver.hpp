#pragma once
// Names cgroups in the way that the container runtime expects. Pure.

#include <cstdint>
#include <string>
#include <string_view>

namespace shoal::runtime {

enum class CgroupDriver : uint8_t { cgroupfs, systemd };

// Returns the folder of a cgroup, relative to each hierarchy. With systemd, "/a/b-c" becomes
// "/a.slice/a-b_c.slice".
inline std::string cgroup_folder(CgroupDriver driver, std::string_view cgroup) {
  if (driver == CgroupDriver::cgroupfs || cgroup.empty()) return std::string(cgroup);
  std::string folder, slice;
  for (const char c : std::string(cgroup.substr(1)) + "/") {
    if (c == '/') folder += "/" + slice + ".slice";
    slice += c == '/' ? '-' : c == '-' ? '_' : c;
  }
  return folder;
}

}  // namespace shoal::runtime
