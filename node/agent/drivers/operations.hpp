#pragma once
// Carries out the calls for one Use, and keeps its record and its folders. The record is on the
// disk before the first call, and stays until everything is undone. Files in a volume are never
// deleted. All functions block.

#include "node/agent/drivers/jobs.hpp"
#include "node/agent/drivers/rules/ledger.hpp"

namespace shoal::plugins {

struct Folders {
  std::string kubelet;  // shared with the drivers
  std::string pods() const { return kubelet + "/pods"; }
  std::string registry() const { return kubelet + "/plugins_registry"; }
  std::string device_plugins() const { return kubelet + "/device-plugins"; }
  std::string records() const { return kubelet + "/shoal"; }
};

// Creates the folders that drivers expect, and reads the records. Damaged ones are logged.
Result<std::vector<Use>> open_folders(const Folders& folders);

struct Operation {
  const Jobs& jobs;
  Folders folders;
  Use use;
  Plugin plugin;

  JobResult set_up(const SetUp& plan) const;
  Status tear_down(const std::vector<Call>& calls, bool last) const;
};

}  // namespace shoal::plugins
