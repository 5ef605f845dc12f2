#include "node/operations/backup/volume_rules/snapshots.hpp"

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::backup {

Result<VolumeSnapshots> parse_snapshots(std::string_view output) {
  const Status malformed(Code::internal, "the list of restic's snapshots cannot be read");
  const json::Value list = json::parse_or_null(output);
  if (!list.is_array()) return malformed;
  VolumeSnapshots snapshots;
  for (const auto& each : list.elements()) {
    const auto time = api::Time::parse(json::text_at(each, "time"));
    if (!time.ok()) return malformed;
    snapshots.push_back(
        {json::text_at(each, "id"), time->unix_s(), json::text_at(each, "hostname")});
  }
  std::ranges::stable_sort(snapshots, {}, &VolumeSnapshot::time_s);
  return snapshots;
}

Result<VolumeSnapshot> choose_snapshot(const VolumeSnapshots& snapshots, int64_t at_s) {
  if (snapshots.empty()) return Status(Code::not_found, "the bucket has no backup of this claim");
  for (auto each = snapshots.rbegin(); each != snapshots.rend(); ++each)
    if (at_s == 0 || each->time_s <= at_s) return *each;
  return Status(Code::not_found, "the oldest backup is from " +
                                     api::Time::from_unix_s(snapshots.front().time_s).to_string());
}

Result<std::string> group_of(const std::string& folder, bool is_empty,
                             const VolumeSnapshots& earlier) {
  if (!is_empty) return folder;
  if (earlier.empty() || earlier.back().group == folder || earlier.back().group == "empty")
    return std::string("empty");
  return Status(Code::conflict,
                "an empty folder has replaced the data of the volume; remove it, and run `shoal "
                "volume restore`");
}

std::string saved_snapshot(std::string_view output) {
  const auto words = split_at(split_at(trim(output), '\n').back(), ' ');
  const bool saved = words.size() == 3 && words[0] == "snapshot" && words[2] == "saved";
  return std::string(saved ? words[1] : "");
}

bool only_vanished_files(std::string_view errors) {
  auto lines = split_at(trim(errors), '\n');
  std::erase(lines, "Warning: at least one source file could not be read");
  return !lines.empty() && std::ranges::all_of(lines, [](std::string_view line) {
    return line.ends_with(": no such file or directory");
  });
}

}  // namespace shoal::backup
