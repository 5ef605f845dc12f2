#pragma once
// Decides, based on the free disk space of all members, whether the state may grow and whether this
// member must give up leadership. Every replica stores the complete state. Therefore the disks of
// the leader and of the members needed for a quorum matter, too, and not only the one of the node
// that gets a request. Pure.

#include <map>
#include <set>
#include <string>

#include "actors/cluster/rules/member.hpp"
#include "storage/disk_pressure/disk_pressure.hpp"
#include "storage/log/transaction.hpp"
#include "storage/raft/types.hpp"

namespace shoal::cluster {

// A member's report about its disk.
struct DiskReport {
  disk_pressure::DiskState state = disk_pressure::DiskState::ok;
  disk_pressure::DiskSpace space;
  uint64_t needed = 0;  // the limit below which the state must not grow, in bytes
  bool operator==(const DiskReport&) const = default;
};

struct DiskReports {
  NodeName self;
  MemberId leader;
  raft::Membership group;
  std::map<NodeName, DiskReport> known;  // the reports of all members, including this one
  // Members with a working link, whose reports are therefore up to date.
  std::set<NodeName> reached;
};

struct DiskDecision {
  // Names the other members whose disks are too full to create objects, in the format of
  // disk_pressure::refusal. Empty if there are none. A member checks its own disk for each request.
  std::string full_disks;
  // This member's disk is critical, and that of another voter is not, so the other one should lead.
  // If all disks are critical, the leader stays, because otherwise nothing could be deleted.
  bool yields_leadership = false;
  bool operator==(const DiskDecision&) const = default;
};
DiskDecision decide_disk(const Members& members, const DiskReports& reports);

// Whether the transaction creates a new object. Leases, Nodes and shoal's own objects do not count,
// because there are few of them and the cluster needs them. Updates, deletions and records need
// little or no additional space.
bool creates_objects(const log::Transaction& transaction);

}  // namespace shoal::cluster
