#pragma once
// Calls the driver for one Use, and maintains the record file and the folders of that Use. The
// record is on the disk before the first call, and stays until everything is undone. Files in a
// volume are never deleted.

#include "node/agent/plugins/jobs.hpp"
#include "node/agent/plugins/rules/use_tracker.hpp"

namespace shoal::plugins {

struct Folders {
  std::string kubelet;  // shared with the drivers
  std::string pods() const { return kubelet + "/pods"; }
  std::string registry() const { return kubelet + "/plugins_registry"; }
  std::string device_plugins() const { return kubelet + "/device-plugins"; }
  std::string records() const { return kubelet + "/shoal"; }
};

// Creates the folders that drivers expect, and reads the records. Damaged ones are logged. Blocks.
Result<std::vector<Use>> open_folders(const Folders& folders);

struct Operation {
  const Jobs& jobs;
  Folders folders;
  Use use;
  Plugin plugin;
};

Task<JobResult> carry_out_set_up(Operation operation, SetUp plan);
Task<Status> carry_out_tear_down(Operation operation, std::vector<Call> calls, bool last);

// Only child processes access the mount, so a server that is down blocks no thread.
Task<JobResult> mount_nfs(Operation operation, std::vector<std::string> command);
Task<Status> unmount_nfs(Operation operation);

}  // namespace shoal::plugins
