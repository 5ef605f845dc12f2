#pragma once
// The first step of `shoal reset`: the node leaves its cluster, so that its data may be erased.

#include <functional>

#include "tools/machines/remote/subprocess.hpp"

namespace shoal::cli {

struct LeaveRequest {
  std::string data_dir, volumes_dir, identity_dir;
  std::string member_mark;  // a file outside the data directory, see install::member_mark
  bool resumed = false;     // an earlier reset has begun to erase the node
  bool force = false;       // --yes
  // Called once, before anything changes. Unless `force` is set, all warnings come before it.
  std::function<Status()> confirm;
  // Runs `shoal` with these words for the node of this machine.
  std::function<Result<remote::Finished>(std::vector<std::string> words)> run_shoal;
  std::function<void(const std::string& line)> say;
};

// Returns whether the node has left in this call. After an error, the node must not be erased.
Result<bool> leave_cluster(const LeaveRequest& request);

}  // namespace shoal::cli
