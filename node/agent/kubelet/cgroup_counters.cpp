#include "node/agent/kubelet/cgroup_counters.hpp"

#include <algorithm>
#include <sstream>

#include "node/runtime/shim/protocol/cgroup_layout.hpp"

namespace shoal::kubelet {
namespace {

using Disks = std::map<std::string, DiskCounters>;

// Lines such as "8:0 rbytes=1 wbytes=2 rios=3 wios=4".
Disks disks_of_v2(std::string text) {
  std::ranges::replace(text, '=', ' ');
  Disks disks;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string device, key;
    words >> device;
    std::map<std::string, int64_t> of;
    for (int64_t number = 0; words >> key >> number;) of[key] = number;
    if (!of.empty()) disks[device] = {of["rios"], of["wios"], of["rbytes"], of["wbytes"]};
  }
  return disks;
}

// Lines such as "8:0 Read 1". The last one, "Total 1", ends the loop.
void add_disks_of_v1(const std::string& text, int64_t DiskCounters::* read,
                     int64_t DiskCounters::* written, Disks& disks) {
  std::istringstream words(text);
  std::string device, operation;
  for (int64_t number = 0; words >> device >> operation >> number;) {
    if (operation == "Read") disks[device].*read = number;
    if (operation == "Write") disks[device].*written = number;
  }
}

}  // namespace

CgroupCounters parse_cgroup_counters(bool v2, const std::function<std::string(const char*)>& read) {
  using shim::keyed_number;
  const auto number = [&](const char* file) { return std::atoll(read(file).c_str()); };
  const std::string memory = read("memory.stat"), cpu = read("cpu.stat");
  CgroupCounters out;
  out.used_bytes = number(v2 ? "memory.current" : "memory.usage_in_bytes");
  out.rss_bytes = keyed_number(memory, v2 ? "anon" : "total_rss");
  out.cache_bytes = keyed_number(memory, v2 ? "file" : "total_cache");
  out.swap_bytes = v2 ? number("memory.swap.current") : keyed_number(memory, "total_swap");
  out.oom_kills = shim::oom_kills(read(v2 ? "memory.events" : "memory.oom_control"));
  out.threads = number("pids.current");
  out.periods = keyed_number(cpu, "nr_periods");
  out.throttled_periods = keyed_number(cpu, "nr_throttled");
  out.throttled_ns =
      v2 ? keyed_number(cpu, "throttled_usec") * 1000 : keyed_number(cpu, "throttled_time");
  if (v2) {
    out.disks = disks_of_v2(read("io.stat"));
  } else {
    add_disks_of_v1(read("blkio.throttle.io_serviced"), &DiskCounters::reads, &DiskCounters::writes,
                    out.disks);
    add_disks_of_v1(read("blkio.throttle.io_service_bytes"), &DiskCounters::read_bytes,
                    &DiskCounters::written_bytes, out.disks);
  }
  return out;
}

}  // namespace shoal::kubelet
