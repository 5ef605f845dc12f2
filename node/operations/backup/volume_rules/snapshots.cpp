#include "node/operations/backup/volume_rules/snapshots.hpp"

#include <algorithm>
#include <map>
#include <set>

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
    VolumeSnapshot snapshot{json::text_at(each, "id"), time->unix_s(),
                            json::text_at(each, "hostname")};
    for (const auto& tag : json::texts_at(each, {"tags"})) {
      snapshot.is_archive |= tag == archive_tag;
      if (tag.starts_with(attempt_tag))
        snapshot.attempt = parse_integer<int64_t>(tag.substr(attempt_tag.size())).value_or(-1);
    }
    snapshots.push_back(std::move(snapshot));
  }
  return snapshots;
}

VolumeSnapshots in_recorded_order(VolumeSnapshots snapshots, const Order& order) {
  const GoodBackups& recorded = order.recorded;
  for (auto& each : snapshots) {
    const auto found =
        std::ranges::find(recorded, each.id.substr(0, snapshot_id_digits), &GoodBackup::id);
    if (found == recorded.end()) continue;
    each.place = found - recorded.begin() + 1;
    each.time_s = found->time_s;
    each.changed = found->changed;
  }
  // A job that dies before its report may have replaced the last recorded backup already.
  if (order.record_is_outdated ||
      !std::ranges::count(snapshots, recorded.size(), &VolumeSnapshot::place))
    for (auto& each : snapshots) each.place = 0;
  std::ranges::sort(snapshots, {}, [](const VolumeSnapshot& each) {
    return std::tie(each.place, each.attempt, each.time_s, each.id);
  });
  return snapshots;
}

std::vector<std::string> expired_snapshots(const VolumeSnapshots& earlier, const Order& order,
                                           const std::string& group) {
  constexpr int64_t seconds_of_day = 86400;
  struct Newer {
    int64_t count = 0;
    std::set<int64_t> days;
  };
  std::map<std::string, Newer> groups;
  groups[group] = {1, {order.ticket.began_s / seconds_of_day}};
  std::vector<std::string> expired;
  for (auto each = earlier.rbegin(); each != earlier.rend(); ++each) {
    const bool is_repeated = each->attempt == order.ticket.attempt && each->group == group;
    if (is_repeated || each->attempt > order.ticket.attempt) {
      expired.push_back(each->id);
      continue;
    }
    Newer& newer = groups[each->group];
    const bool is_recent = ++newer.count <= order.retention.newest;
    const bool is_daily = newer.days.insert(each->time_s / seconds_of_day).second &&
                          std::ssize(newer.days) <= order.retention.days;
    if (!is_recent && !is_daily) expired.push_back(each->id);
  }
  return expired;
}

Result<VolumeSnapshot> choose_snapshot(const VolumeSnapshots& snapshots, int64_t at_s) {
  if (snapshots.empty()) return Status(Code::not_found, "the bucket has no backup of this claim");
  if (at_s == 0) return snapshots.back();
  const auto merit = [](const VolumeSnapshot& it) { return std::pair(it.place > 0, it.time_s); };
  const VolumeSnapshot* best = nullptr;
  for (const auto& each : snapshots)
    if (each.time_s <= at_s && (!best || merit(each) >= merit(*best))) best = &each;
  if (best) return *best;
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

bool needs_archive(uint64_t hole_bytes, uint64_t used_bytes, uint64_t free_bytes) {
  const uint64_t harmless = std::max<uint64_t>(used_bytes / 10, 1 << 20);
  return hole_bytes > std::min(harmless, free_bytes / 2);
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
