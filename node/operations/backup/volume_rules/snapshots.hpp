#pragma once
// Reads the output of restic 0.14 and later, and decides about its snapshots. Pure.

#include <string>
#include <vector>

#include "node/operations/backup/volume_rules/order.hpp"
#include "schema/base/result.hpp"

namespace shoal::backup {

// The tags of snapshots. The first is followed by Ticket::attempt.
inline constexpr std::string_view attempt_tag = "attempt-", archive_tag = "archive";

struct VolumeSnapshot {
  std::string id;
  int64_t time_s = 0;
  std::string group;        // restic's host; each group has a retention of its own
  int64_t attempt = -1;     // as its writer claims; -1: it has no such tag
  bool is_archive = false;  // it has the file data.tar instead of the folder data
  // Its place among the good backups, from 1. With 0, it counts as older than all of them.
  size_t place = 0;
  bool changed = false;  // see GoodBackup
};
using VolumeSnapshots = std::vector<VolumeSnapshot>;  // the oldest first

// Reads the output of `restic snapshots --json`.
Result<VolumeSnapshots> parse_snapshots(std::string_view output);

// Gives the snapshots the order and the times that the cluster has recorded. If the bucket is ahead
// of that record, the numbers of the attempts decide instead.
VolumeSnapshots in_recorded_order(VolumeSnapshots snapshots, const Order& order);

// Returns the ids of the `earlier` snapshots that the order's new one, in `group`, makes obsolete.
// These include each that claims a later attempt, so a previous writer cannot outrank the new one.
std::vector<std::string> expired_snapshots(const VolumeSnapshots& earlier, const Order& order,
                                           const std::string& group);

// Returns the last one up to `at_s`, or the newest if that is 0. The error is not_found.
Result<VolumeSnapshot> choose_snapshot(const VolumeSnapshots& snapshots, int64_t at_s);

// Returns the group of the next snapshot. `folder` changes when the folder is created again. A
// folder that is new or empty thus never displaces the backups of lost data. One that is both is
// refused. `earlier` is needed only for an empty folder.
Result<std::string> group_of(const std::string& folder, bool is_empty,
                             const VolumeSnapshots& earlier);

// restic 0.14 fills the holes of sparse files when it restores them. Returns whether they are so
// large that the folder must be saved as an archive of tar, which keeps them.
bool needs_archive(uint64_t hole_bytes, uint64_t used_bytes, uint64_t free_bytes);

// These read the text of `restic backup`, because the JSON of 0.14 omits the cause of some errors.
// Returns the beginning of the new snapshot's id, or "".
std::string saved_snapshot(std::string_view output);
// Whether restic has complained only about files that were deleted while it ran.
bool only_vanished_files(std::string_view errors);

}  // namespace shoal::backup
