// Orders the snapshots of a repository, and applies the retention to them.

#include "node/operations/backup/volume_rules/snapshots.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::backup {
namespace {

constexpr int64_t seconds_of_day = 86400;
constexpr const char* empty_group = "empty";

// The snapshots of one group that the retention has seen so far, from the newest on.
class GroupRetention {
 public:
  // Counts the next older snapshot, and returns whether it stays.
  bool add(const Order& order, int64_t time_s) {
    ++count_;
    const bool is_last_of_day = days_.insert(time_s / seconds_of_day).second;
    return count_ <= order.keep || (is_last_of_day && std::ssize(days_) <= order.keep_daily);
  }

 private:
  int64_t count_ = 0;
  std::set<int64_t> days_;  // since 1970, on which they were taken
};

// A recorded snapshot is better than one that the cluster has not recorded, whatever their times.
bool is_worse_to_restore(const VolumeSnapshot& snapshot, const VolumeSnapshot& other) {
  const bool is_recorded = snapshot.place > 0;
  const bool other_is_recorded = other.place > 0;
  return is_recorded == other_is_recorded ? snapshot.time_s < other.time_s : other_is_recorded;
}

}  // namespace

Result<VolumeSnapshots> parse_snapshots(std::string_view output) {
  const Status malformed(Code::internal, "the list of restic's snapshots cannot be read");
  const json::Value list = json::parse_or_null(output);
  if (!list.is_array()) return malformed;

  VolumeSnapshots snapshots;
  for (const auto& each : list.elements()) {
    const auto time = api::Time::parse(json::text_at(each, "time"));
    if (!time.ok()) return malformed;

    VolumeSnapshot snapshot{.id = json::text_at(each, "id"),
                            .time_s = time->unix_s(),
                            .group = json::text_at(each, "hostname")};
    for (const auto& tag : json::texts_at(each, {"tags"})) {
      if (tag == archive_tag) snapshot.is_archive = true;
      if (!tag.starts_with(attempt_tag)) continue;
      const auto attempt = parse_integer<int64_t>(tag.substr(attempt_tag.size()));
      snapshot.attempt = attempt.value_or(VolumeSnapshot::unknown_attempt);
    }
    snapshots.push_back(std::move(snapshot));
  }
  return snapshots;
}

VolumeSnapshots in_recorded_order(VolumeSnapshots snapshots, const Order& order) {
  const std::vector<GoodBackup>& recorded = order.recorded;
  for (auto& each : snapshots) {
    const auto found =
        std::ranges::find(recorded, each.id.substr(0, snapshot_id_digits), &GoodBackup::id);
    if (found == recorded.end()) continue;
    each.place = found - recorded.begin() + 1;
    each.time_s = found->time_s;
    each.changed = found->changed;
  }

  // A job that dies before its report may have replaced the last recorded backup already.
  const bool has_last_recorded =
      std::ranges::count(snapshots, recorded.size(), &VolumeSnapshot::place) > 0;
  if (order.record_is_outdated || !has_last_recorded)
    for (auto& each : snapshots) each.place = 0;

  std::ranges::sort(snapshots, {}, [](const VolumeSnapshot& each) {
    return std::tie(each.place, each.attempt, each.time_s, each.id);
  });
  return snapshots;
}

Result<RetentionPlan> plan_retention(VolumeSnapshots snapshots, const Order& order,
                                     const std::string& saved_id) {
  const auto found = std::ranges::find_if(
      snapshots, [&](const VolumeSnapshot& each) { return each.id.starts_with(saved_id); });
  if (saved_id.empty() || found == snapshots.end())
    return Status(Code::internal, "the bucket has not kept the new backup; check its server");
  const VolumeSnapshot newest = *found;
  std::erase_if(snapshots, [&](const VolumeSnapshot& each) { return each.id == newest.id; });

  const Ticket& ticket = order.ticket;
  std::map<std::string, GroupRetention> groups;
  groups[newest.group].add(order, ticket.began_s);

  RetentionPlan plan{.new_id = newest.id};
  for (auto each = snapshots.rbegin(); each != snapshots.rend(); ++each) {
    const bool is_repeated = each->attempt == ticket.attempt && each->group == newest.group;
    if (is_repeated || each->attempt > ticket.attempt) {
      plan.expired_ids.push_back(each->id);
      continue;
    }

    const bool stays = groups[each->group].add(order, each->time_s);
    if (stays)
      plan.kept_times_s.push_back(each->time_s);
    else
      plan.expired_ids.push_back(each->id);
  }
  std::ranges::reverse(plan.kept_times_s);  // a broker cuts the beginning of a long list
  return plan;
}

Result<VolumeSnapshot> choose_snapshot(const VolumeSnapshots& snapshots, int64_t at_s) {
  if (snapshots.empty()) return Status(Code::not_found, "the bucket has no backup of this claim");
  if (at_s == 0) return snapshots.back();

  const VolumeSnapshot* best = nullptr;
  for (const auto& each : snapshots) {
    if (each.time_s > at_s) continue;
    if (!best || !is_worse_to_restore(each, *best)) best = &each;
  }
  if (best) return *best;
  return Status(Code::not_found, "the oldest backup is from " +
                                     api::Time::from_unix_s(snapshots.front().time_s).to_string());
}

Result<std::string> group_of_empty_folder(const std::string& folder,
                                          const VolumeSnapshots& earlier) {
  const bool has_replaced_data =
      !earlier.empty() && earlier.back().group != folder && earlier.back().group != empty_group;
  if (!has_replaced_data) return std::string(empty_group);
  return Status(Code::conflict,
                "an empty folder has replaced the data of the volume; remove it, and run `shoal "
                "volume restore`");
}

}  // namespace shoal::backup
