#pragma once
// The process runtime runs containers as processes of this machine, without isolating them
// (docs/reference/process-runtime.md). It has one I/O loop and a connection to the shoal-shim of
// each pod. It does not start containers itself and holds none of their descriptors, so pods are
// not affected when this process dies. The shim's files are in <pods_dir>/<uid>/shim/; the rest of
// <pods_dir>/<uid>/ belongs to the caller.
//
// For pods to get addresses, this process must be in the node's network namespace, and
// net.ipv4.ip_forward must be 1. The cgroup_parent of each pod determines which cgroup its
// resources count for.

#include <memory>
#include <string>
#include <vector>

#include "node/runtime/driver/driver.hpp"
#include "schema/actor/blocking.hpp"

namespace shoal::runtime {

struct ProcessOptions {
  BlockingPool* pool = nullptr;  // for files and for starting shims; must outlive the driver
  std::string shim_path;         // empty: "shoal-shim" beside this process's executable
  std::string pods_dir;          // absolute; created with mode 0700 if it is missing
  // Folders besides pods_dir that contain the volumes of pods. Containers do not get their mounts.
  std::vector<std::string> hidden_paths;
  Duration request_timeout = 30s;  // for answers of a shim; exec adds the timeout of the command
};

// Finds running shims, and starts the loop.
// Destroying the driver ends the loop; all pods keep running.
Result<std::shared_ptr<Driver>> open_process_driver(ProcessOptions options);

// Returns the path of a program in the same folder as this process's executable.
std::string beside_own_executable(const std::string& program);

}  // namespace shoal::runtime
