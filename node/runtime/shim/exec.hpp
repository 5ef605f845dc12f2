#pragma once
// Runs a command in a running container: in its namespaces and cgroup, with its environment and
// user. The command is killed after a timeout. A separate process supervises it, so the shim's loop
// is not blocked.

#include <string>
#include <vector>

#include "node/runtime/shim/host/cgroup.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::shim {

struct ExecRun {
  pid_t pid = 0;  // must be reaped by the shim
  Fd output;      // output of the command
  Fd status;      // one ExecStatus, then end of file
};

struct ExecStatus {
  int32_t code = 0;
  uint8_t timed_out = 0;
};

struct ExecTarget {
  pid_t init = 0;
  const CgroupLayout& layout;
  std::string cgroup;
};

bool start_exec(const ExecTarget& target, const runtime::ContainerSpec& spec,
                const std::vector<std::string>& command, int64_t timeout_ns, ExecRun& run);

}  // namespace shoal::shim
