#pragma once
// Reads the output of restic 0.14 and later, and decides about the snapshots of a repository: their
// order, which one a restore takes, and which are deleted. Pure.

#include <string>
#include <vector>

#include "node/operations/backup/protocol/questions.hpp"
#include "schema/base/result.hpp"

namespace shoal::backup {

// The tags of snapshots. The first is followed by Ticket::attempt.
inline constexpr std::string_view attempt_tag = "attempt-";
inline constexpr std::string_view archive_tag = "archive";

struct VolumeSnapshot {
  static constexpr int64_t unknown_attempt = -1;

  std::string id;      // all of its digits
  int64_t time_s = 0;  // Unix time: the recorded one, or else the one that its writer claims
  std::string group;   // restic's host; each group has a retention of its own
  int64_t attempt = unknown_attempt;  // from its tag, as its writer claims
  bool is_archive = false;            // it has the file data.tar instead of the folder data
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

// What a backup does with the snapshots of its repository after a successful check.
struct RetentionPlan {
  std::string new_id;                 // of the backup's own snapshot, which always stays
  std::vector<int64_t> kept_times_s;  // of the earlier snapshots that stay
  // The earlier snapshots to delete. These include each that claims a later attempt, so a previous
  // writer cannot outrank the new one.
  std::vector<std::string> expired_ids;
};
// `saved_id` is the beginning of the new snapshot's id. If `snapshots` lack it, this fails, so that
// nothing is deleted.
Result<RetentionPlan> plan_retention(VolumeSnapshots snapshots, const Order& order,
                                     const std::string& saved_id);

// Returns the last one up to `at_s`, or the newest if that is 0. The error is not_found.
Result<VolumeSnapshot> choose_snapshot(const VolumeSnapshots& snapshots, int64_t at_s);

// Returns the group of the next snapshot of an empty folder. The group of any other is `folder`,
// which changes when the folder is created again. A folder that is new or empty thus never
// displaces the backups of lost data. One that is both is refused.
Result<std::string> group_of_empty_folder(const std::string& folder,
                                          const VolumeSnapshots& earlier);

}  // namespace shoal::backup
