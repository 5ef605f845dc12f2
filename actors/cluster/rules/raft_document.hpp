#pragma once
// RaftReport is what a node knows about its log and its Raft group. It is served as an item of the
// resource `raftstatuses` of shoal.dev/v1alpha1. Pure.

#include <string>
#include <vector>

#include "actors/cluster/rules/member.hpp"
#include "actors/cluster/rules/upgrade.hpp"
#include "schema/base/ids.hpp"
#include "storage/raft/raft.hpp"

namespace shoal::cluster {

struct RaftReport {
  NodeName node;
  MemberId id;
  // Nothing if RaftActor did not answer in time, because it is restarting or hangs. The other
  // fields are read from the disk.
  std::optional<raft::RaftStatus> raft;
  LogIndex log_first;
  LogIndex log_last;
  LogIndex applied;                           // the state that reads on this node see
  std::optional<raft::SnapshotMeta> offered;  // the snapshot that a follower would get
  std::optional<LevelStatus> level;           // nothing for a witness, which has no state
};

// Members that are missing in `members` are shown with their id.
std::string raft_item(const RaftReport& report, const Members& members);
std::string raft_list(const std::vector<std::string>& items);

}  // namespace shoal::cluster
