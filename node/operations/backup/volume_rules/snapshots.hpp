#pragma once
// Reads the output of restic 0.14 and later, and decides about its snapshots. Pure.

#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::backup {

struct VolumeSnapshot {
  std::string id;
  int64_t time_s = 0;
  std::string group;  // restic's host; each group has a retention of its own
};
using VolumeSnapshots = std::vector<VolumeSnapshot>;  // the oldest first

// Reads the output of `restic snapshots --json`.
Result<VolumeSnapshots> parse_snapshots(std::string_view output);

// Returns the last one up to `at_s`, or the newest if that is 0. The error is not_found.
Result<VolumeSnapshot> choose_snapshot(const VolumeSnapshots& snapshots, int64_t at_s);

// Returns the group of the next snapshot. `folder` changes when the folder is created again. A
// folder that is new or empty thus never displaces the backups of lost data. One that is both is
// refused. `earlier` is needed only for an empty folder.
Result<std::string> group_of(const std::string& folder, bool is_empty,
                             const VolumeSnapshots& earlier);

// These read the text of `restic backup`, because the JSON of 0.14 omits the cause of some errors.
// Returns the beginning of the new snapshot's id, or "".
std::string saved_snapshot(std::string_view output);
// Whether restic has complained only about files that were deleted while it ran.
bool only_vanished_files(std::string_view errors);

}  // namespace shoal::backup
