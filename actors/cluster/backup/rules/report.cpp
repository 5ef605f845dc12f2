#include "actors/cluster/backup/rules/report.hpp"

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::backup {
namespace {

json::Value json_of(const Backup& backup) {
  return json::Members{{"name", backup.name()}, {"bytes", static_cast<int64_t>(backup.bytes)}};
}

std::optional<Backup> backup_in(const json::Value& value) {
  return parse_backup(json::text_at(value, "name"), json::integer_at(value, "bytes"));
}

}  // namespace

std::string print_report(const Report& report) {
  json::Array backups;
  for (const auto& backup : report.backups) backups.push_back(json_of(backup));
  return json::print(json::Members{
      {"backups", std::move(backups)},
      {"error", report.error},
      {"request", report.request},
      {"bucket", report.bucket},
      {"uploaded", report.uploaded ? json_of(*report.uploaded) : json::Value()},
      {"upload_error", report.upload_error},
  });
}

Reports parse_reports(const Entries& status) {
  Reports reports;
  for (const auto& [node, text] : status) {
    if (node == request_entry) continue;
    const json::Value value = json::parse_or_null(text);
    Report& report = reports[node];
    for (const auto& each : json::list_at(value, "backups"))
      if (const auto backup = backup_in(each)) report.backups.push_back(*backup);
    report.error = json::text_at(value, "error");
    report.request = json::text_at(value, "request");
    report.bucket = json::text_at(value, "bucket");
    report.uploaded = backup_in(json::at(value, "uploaded"));
    report.upload_error = json::text_at(value, "upload_error");
  }
  return reports;
}

std::optional<Backup> newest_good(const Backups& backups, int64_t now_s) {
  std::optional<Backup> newest;
  for (const auto& backup : backups)
    if (backup.tried && !is_from_the_future(backup, now_s) &&
        (!newest || backup.rank() > newest->rank()))
      newest = backup;
  return newest;
}

std::optional<Backup> newest_good(const Reports& reports, int64_t now_s) {
  Backups all;
  for (const auto& [node, report] : reports)
    all.insert(all.end(), report.backups.begin(), report.backups.end());
  return newest_good(all, now_s);
}

std::optional<Backup> newest_upload(const Reports& reports, const Bucket& bucket, int64_t now_s) {
  Backups all;
  for (const auto& [node, report] : reports)
    if (report.uploaded && report.bucket == bucket.location()) all.push_back(*report.uploaded);
  return newest_good(all, now_s);
}

}  // namespace shoal::backup
