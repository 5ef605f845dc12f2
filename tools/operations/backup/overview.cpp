#include "tools/operations/backup/overview.hpp"

#include <fmt/format.h>

#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/common/cells.hpp"

namespace shoal::backup {
namespace {

constexpr int64_t overdue_slack_s = 60;
constexpr int64_t end_of_time_s = INT64_MAX / 2;  // for choices that must not depend on a clock

Result<Entries> read_entries(const GetObject& get, const std::string& target, bool encoded) {
  const auto body = get(target);
  if (body.status().code() == Code::not_found) return Entries();
  SHOAL_TRY(body);
  const json::Value object = json::parse_or_null(*body);
  Entries entries;
  if (const auto& data = json::at(object, "data"); data.is_object()) {
    for (const auto& [name, value] : data.members()) {
      const std::string text(value.text_or_empty());
      SHOAL_ASSIGN(entries[name], encoded ? decode_base64(text) : Result<std::string>(text));
    }
  }
  return entries;
}

int64_t age_s(const Backup& backup, int64_t now_s) {
  return std::max<int64_t>(now_s - backup.taken_s, 0);
}

std::string duration_text(int64_t seconds) {
  return human_duration(std::chrono::seconds(seconds));
}

std::string size_text(uint64_t bytes) {
  return bytes < (10 << 20) ? fmt::format("{} KiB", (bytes + 1023) >> 10)
                            : fmt::format("{} MiB", bytes >> 20);
}

json::Value backup_json(const std::optional<Backup>& backup, int64_t now_s) {
  if (!backup) return {};
  return json::Members{{"name", backup->name()},
                       {"node", backup->node},
                       {"time", api::Time::from_unix_s(backup->taken_s).to_string()},
                       {"age_seconds", age_s(*backup, now_s)},
                       {"bytes", static_cast<int64_t>(backup->bytes)},
                       {"restored_on_trial", backup->tried}};
}

const Bucket* bucket_in(const Overview& overview) {
  return overview.settings && overview.settings->bucket ? &*overview.settings->bucket : nullptr;
}

std::optional<Backup> last_upload(const Overview& overview, int64_t now_s) {
  const Bucket* bucket = bucket_in(overview);
  return bucket ? newest_upload(overview.reports, *bucket, now_s) : std::nullopt;
}

// Returns why backups are not made as the settings demand.
std::vector<std::string> backup_failures(const Overview& overview) {
  std::vector<std::string> failures;
  const int64_t interval_s = overview.settings ? overview.settings->interval_s : 0;
  const auto is_overdue = [&](const std::optional<Backup>& last, int64_t intervals) {
    return last && interval_s &&
           age_s(*last, overview.now_s) > intervals * interval_s + overdue_slack_s;
  };
  if (is_overdue(newest_good(overview.reports, overview.now_s), 2))
    failures.push_back("the next backup is overdue; `shoal backup now` says why");
  else if (is_overdue(last_upload(overview, overview.now_s), 3))
    failures.push_back("the next upload is overdue; `shoal backup now` says why");
  for (const auto& [node, report] : overview.reports) {
    if (!report.error.empty()) failures.push_back("backup on " + node + ": " + report.error);
    if (!report.upload_error.empty())
      failures.push_back("upload from " + node + ": " + report.upload_error);
  }
  return failures;
}

std::vector<std::string> warnings_of(const Overview& overview) {
  std::vector<std::string> warnings = backup_failures(overview);
  if (overview.settings && overview.settings->interval_s == 0)
    warnings.push_back("scheduled backups are off; see `shoal backup configure --help`");
  if (overview.key_unsaved)
    warnings.push_back(
        "no backup can be restored after the loss of all machines, until you keep the recovery key "
        "elsewhere: shoal backup key > recovery.key");
  return warnings;
}

void follow_upload(const Overview& overview, const std::vector<std::string>& nodes,
                   Progress& progress) {
  const auto oldest = std::ranges::min(progress.saved, {}, &Backup::rank).rank();
  // An earlier upload from a node whose clock was ahead is not the requested one.
  const int64_t until_s = std::ranges::max(progress.saved, {}, &Backup::taken_s).taken_s;
  const auto uploaded = last_upload(overview, until_s);
  if (uploaded && uploaded->rank() >= oldest) progress.uploaded = uploaded;
  std::string error;
  for (const auto& node : nodes) {
    const Report& report = overview.reports.at(node);
    if (!report.upload_error.empty()) {
      error = report.upload_error;
      progress.problems.push_back("upload from " + node + ": " + error);
    } else if (report.error.empty() && !progress.uploaded) {
      progress.waiting_for = "the upload from " + node;
      return;
    }
  }
  if (!progress.uploaded)
    progress.result = {Code::unavailable,
                       "the backup is on the nodes, but not in the bucket; the nodes keep trying. "
                       "Check the server, or correct `shoal backup configure`"};
}

}  // namespace

std::string secret_path(std::string_view name) {
  return fmt::format("/api/v1/namespaces/{}/secrets{}{}", objects_namespace,
                     name.empty() ? "" : "/", name);
}

std::string status_path() {
  return fmt::format("/api/v1/namespaces/{}/configmaps/{}", objects_namespace, status_config_map);
}

Result<Entries> read_secret(const GetObject& get, std::string_view name) {
  return read_entries(get, secret_path(name), true);
}

Result<Overview> read_overview(const GetObject& get_current, int64_t now_s, bool stale) {
  const GetObject get = [&](const std::string& target) {
    return get_current(stale ? target + "?resourceVersion=0" : target);
  };
  SHOAL_ASSIGN(const auto status, read_entries(get, status_path(), false));
  Overview overview{.reports = parse_reports(status), .now_s = now_s};
  if (const std::string* request = status.get(request_entry)) overview.request = *request;
  const auto entries = read_secret(get, settings_secret);
  if (entries.status().code() == Code::forbidden) return overview;
  SHOAL_TRY(entries);
  SHOAL_ASSIGN(overview.settings, parse_settings(*entries));
  const auto key = read_secret(get, key_secret);
  overview.key_unsaved = key.ok() && key_is_unsaved(*key);
  return overview;
}

std::string summary_text(const Overview& overview) {
  const auto ago = [&](const std::optional<Backup>& backup) {
    return backup ? duration_text(age_s(*backup, overview.now_s)) + " ago" : "none yet";
  };
  const auto newest = newest_good(overview.reports, overview.now_s);
  std::string text = "Last good backup: " + ago(newest);
  if (newest) text += fmt::format(" on {} ({})", newest->node, size_text(newest->bytes));
  if (const Bucket* bucket = bucket_in(overview))
    text += fmt::format("; in {}: {}", bucket->url(), ago(last_upload(overview, overview.now_s)));
  text += "\n";
  for (const auto& warning : warnings_of(overview)) text += "Warning: " + warning + "\n";
  return text;
}

json::Value summary_json(const Overview& overview) {
  const int64_t now_s = overview.now_s;
  json::Array warnings;
  for (auto& warning : warnings_of(overview)) warnings.emplace_back(std::move(warning));
  return json::Members{{"last_good", backup_json(newest_good(overview.reports, now_s), now_s)},
                       {"last_upload", backup_json(last_upload(overview, now_s), now_s)},
                       {"warnings", std::move(warnings)}};
}

std::vector<cluster::Check> checks_of(const Overview& overview) {
  using enum cluster::CheckState;
  std::vector<cluster::Check> checks;
  const auto add = [&](cluster::CheckState state, const std::string& message) {
    checks.push_back({cluster::Area::backups, state, "state-backups", message});
  };
  for (const auto& failure : backup_failures(overview))
    add(failed, "Backups fail: " + failure + ". `shoal backup now` tries again.");
  if (const auto newest = newest_good(overview.reports, overview.now_s))
    add(ok, "A backup from " + duration_text(age_s(*newest, overview.now_s)) +
                " ago was restored on trial.");
  else
    add(warning, "There is no backup yet. `shoal backup now` makes one.");
  if (bucket_in(overview) && !last_upload(overview, overview.now_s))
    add(warning, "The bucket has no backup yet. `shoal backup now` uploads one.");
  if (!overview.settings)
    add(unknown, "You may not read the schedule. Repeat the command as an administrator.");
  else if (overview.settings->interval_s == 0)
    add(warning, "Scheduled backups are off. See `shoal backup configure --help`.");
  if (overview.key_unsaved)
    add(warning, "Only the nodes have the recovery key. Run `shoal backup key > recovery.key`.");
  return checks;
}

std::string settings_text(const Settings& settings) {
  return fmt::format("interval     {}\nkeep         {}\nkeep-daily   {}\nbucket       {}\n",
                     settings.interval_s ? duration_text(settings.interval_s) : "off",
                     settings.retention.newest, settings.retention.days,
                     settings.bucket ? settings.bucket->location() : "none");
}

json::Value settings_json(const Settings& settings) {
  json::Value s3;
  if (const auto& bucket = settings.bucket)
    s3 = json::Members{
        {"url", bucket->url()}, {"endpoint", bucket->endpoint}, {"region", bucket->region}};
  return json::Members{{"interval_seconds", settings.interval_s},
                       {"keep", settings.retention.newest},
                       {"keep_daily", settings.retention.days},
                       {"s3", std::move(s3)}};
}

std::string backups_table(const Backups& backups, int64_t now_s) {
  std::vector<TableRow> rows = {{"NODE", "AGE", "SIZE", "TRIAL", "FILE"}};
  for (const auto& backup : backups)
    rows.push_back({backup.node, duration_text(age_s(backup, now_s)), size_text(backup.bytes),
                    backup.tried ? "restored" : "untried", backup.name()});
  return format_table(rows, "llr");
}

json::Value backups_json(const Backups& backups, int64_t now_s) {
  json::Array all;
  for (const auto& backup : backups) all.push_back(backup_json(backup, now_s));
  return all;
}

Progress progress_of(const Overview& overview, const std::string& request,
                     const std::vector<std::string>& nodes) {
  Progress progress;
  for (const auto& node : nodes) {
    const auto found = overview.reports.find(node);
    if (found == overview.reports.end() || found->second.request != request)
      return {.waiting_for = "the backup on " + node};
    const Report& report = found->second;
    if (!report.error.empty() || report.backups.empty())
      progress.problems.push_back("backup on " + node + ": " + report.error);
    else
      progress.saved.push_back(report.backups.front());
  }
  if (progress.saved.empty())
    progress.result = {Code::unavailable, "no node could make a good backup"};
  else if (bucket_in(overview))
    follow_upload(overview, nodes, progress);
  return progress;
}

Result<Backup> choose_backup(Backups backups, int64_t now_s) {
  sort_backups(backups, end_of_time_s);
  std::map<std::string, Backup> newest_of_series;
  for (const auto& backup : backups) {
    Backup& newest = newest_of_series.try_emplace(backup.series(), backup).first->second;
    if (backup.tried && !newest.tried) newest = backup;
  }
  std::string names;
  for (const auto& [series, newest] : newest_of_series) names += "\n  " + newest.name();
  if (newest_of_series.size() > 1)
    return Status(Code::conflict,
                  "has backups of several clusters, or of restored copies of one; append the name "
                  "of a file. The newest of each are:" +
                      names);
  if (backups.empty()) return Status(Code::not_found, "has no backup");
  const auto newest = newest_good(backups, end_of_time_s), until_now = newest_good(backups, now_s);
  if (!newest)
    return Status(
        Code::not_found,
        "has no backup that was restored on trial; append the name of the newest:" + names);
  if (!until_now || until_now == newest) return *newest;
  return Status(Code::conflict,
                "has a backup from the future, so the clock of a node or of this machine is wrong; "
                "append the name of a file. The newest is one of:" +
                    names + "\n  " + until_now->name());
}

std::optional<Backup> newer_untried(Backups backups, const Backup& chosen) {
  sort_backups(backups, end_of_time_s);
  if (backups.empty() || backups[0].tried || backups[0].rank() <= chosen.rank())
    return std::nullopt;
  return backups[0];
}

}  // namespace shoal::backup
