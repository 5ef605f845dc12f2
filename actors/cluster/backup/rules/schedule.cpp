#include "actors/cluster/backup/rules/schedule.hpp"

#include <algorithm>
#include <set>

#include "schema/base/backoff.hpp"

namespace shoal::backup {
namespace {

constexpr int64_t day_s = 86400;
constexpr Duration retry_first = 5s, retry_max = 15min;
constexpr uint64_t parts_of_disk = 10;
constexpr uint64_t parts_of_room = 4;  // a trial needs twice the size of the new backup
constexpr int64_t late_slack_s = 60;

// A node that hangs reports no error, but its backups become old.
bool cannot_upload(const Report& report, int64_t interval_s, int64_t now_s) {
  const auto newest = newest_good(report.backups, now_s);
  if (!report.error.empty()) return true;
  if (!newest) return false;  // its first backup is being made
  if (!report.upload_error.empty() && report.uploaded != newest) return true;
  return interval_s > 0 && now_s - newest->taken_s > 2 * interval_s + late_slack_s;
}

}  // namespace

bool is_due(const Backups& own, int64_t interval_s, Turn turn, int64_t now_s) {
  if (interval_s == 0) return false;
  const int64_t offset_s = interval_s * int64_t(turn.index) / int64_t(turn.count);
  const int64_t began_s = now_s - (now_s + interval_s - offset_s) % interval_s;
  const auto newest = newest_good(own, now_s);
  return !newest || newest->taken_s < began_s;
}

int64_t retry_delay_s(int failures) {
  return exponential_backoff(retry_first, retry_max, failures) / 1s;
}

uint64_t free_bytes_min(const Disk& disk, uint64_t needed, std::span<const uint64_t> wanted) {
  uint64_t free_min = needed + needed / 4;
  for (const uint64_t limit : wanted)
    if (limit < disk.free + disk.backups) free_min = std::max(free_min, limit);
  return free_min;
}

uint64_t stored_bytes_max(const Disk& disk, uint64_t free_min) {
  const uint64_t room = std::max(disk.free + disk.backups, free_min) - free_min;
  return std::min(disk.size / parts_of_disk, room / parts_of_room);
}

Backups expired_backups(Backups backups, const Retention& retention, int64_t now_s,
                        uint64_t bytes_max) {
  sort_backups(backups, now_s);
  Backups expired;
  std::set<int64_t> days;
  int64_t good = 0;
  uint64_t bytes = 0;
  for (const auto& backup : backups) {
    bool stays = &backup == &backups.front();
    if (backup.tried) {
      const bool last_of_day = days.insert(backup.taken_s / day_s).second;
      const bool wanted =
          ++good <= retention.newest || (last_of_day && std::ssize(days) <= retention.days);
      stays = good == 1 || (wanted && bytes + backup.bytes <= bytes_max);
    }
    if (stays)
      bytes += backup.bytes;
    else
      expired.push_back(backup);
  }
  return expired;
}

bool is_uploader(const std::string& self, std::span<const std::string> healthy,
                 const Reports& reports, const Settings& settings, int64_t now_s) {
  if (!settings.bucket) return false;
  for (const auto& node : healthy) {
    if (node == self) return true;
    const auto found = reports.find(node);
    if (found != reports.end() && !cannot_upload(found->second, settings.interval_s, now_s))
      return false;
  }
  return false;
}

std::optional<Backup> backup_to_upload(const std::string& self, uint64_t epoch,
                                       const Reports& reports, const Bucket& bucket,
                                       int64_t now_s) {
  const Report& own = reports.at(self);
  if (own.backups.empty() || own.uploaded == own.backups.front()) return std::nullopt;
  const Backup& newest = own.backups.front();
  if (newest.epoch != std::max<uint64_t>(epoch, 1)) return std::nullopt;
  const auto there = newest_upload(reports, bucket, now_s);
  return there && there->rank() >= newest.rank() ? std::nullopt : std::optional(newest);
}

}  // namespace shoal::backup
