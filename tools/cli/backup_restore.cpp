// `shoal backup list` and `restore`. They also work on a folder or a bucket, without a cluster.

#include <filesystem>

#include "actors/cluster/backup/s3/s3.hpp"
#include "actors/cluster/recovery/backup_keys.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/time.hpp"
#include "tools/cli/backup_commands.hpp"
#include "tools/operations/push/temporary_file.hpp"

namespace shoal::cli {
namespace {

// A folder or a bucket.
struct BackupSource {
  std::string place;  // ends with a slash
  std::optional<backup::Bucket> bucket;
  backup::Backups backups;
};

Result<BackupSource> open_bucket(const Arguments& arguments, const std::string& url) {
  backup::Entries entries{{"s3-url", url}};
  SHOAL_TRY(read_s3_options(arguments, entries));
  const auto settings = backup::parse_settings(entries);
  if (!settings.ok()) return Status(Code::bad_request, settings.status().message());
  SHOAL_ASSIGN(auto backups, backup::list_bucket(*settings->bucket, backup::name_prefix));
  return BackupSource{settings->bucket->url(), settings->bucket, std::move(backups)};
}

Result<BackupSource> open_backup_source(const Arguments& arguments, const std::string& place) {
  if (place.starts_with("s3://")) return open_bucket(arguments, place);
  BackupSource source{place.ends_with('/') ? place : place + "/"};
  std::error_code error, ignored;
  for (std::filesystem::directory_iterator at(place, error), end; !error && at != end;
       at.increment(error))
    if (auto found = backup::parse_backup(at->path().filename().string(), at->file_size(ignored)))
      source.backups.push_back(*found);
  if (error) return Status(Code::not_found, place + ": " + error.message());
  return source;
}

Status run_backup_list(const Arguments& arguments) {
  if (arguments.words().size() > 1) return {Code::bad_request, "name at most one folder or bucket"};
  const int64_t now_s = unix_seconds(system_clock().wall());
  backup::Backups backups;
  json::Value summary = json::Value::object();
  std::string footer;
  if (arguments.words().empty()) {
    SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
    SHOAL_ASSIGN(const auto overview, backup_overview(session, true));
    for (const auto& [node, report] : overview.reports)
      backups.insert(backups.end(), report.backups.begin(), report.backups.end());
    summary = backup::summary_json(overview);
    footer = "\n" + backup::summary_text(overview);
  } else {
    SHOAL_ASSIGN(auto source, open_backup_source(arguments, arguments.words()[0]));
    backups = std::move(source.backups);
  }
  backup::sort_backups(backups, now_s);
  summary.set("backups", backup::backups_json(backups, now_s));
  print(arguments.json() ? json::print(summary) + "\n"
                         : backup::backups_table(backups, now_s) + footer);
  return {};
}

Status restore_from_bucket(const Arguments& arguments, const backup::Bucket& bucket,
                           const backup::Backup& chosen) {
  return with_temporary_file(bucket.url() + chosen.name(), [&](const std::string& file) -> Status {
    const Status status = backup::download_backup(bucket, chosen, file);
    if (status.code() == Code::internal)
      return {Code::internal, "cannot download into $TMPDIR or /var/tmp: " + status.message()};
    return status.ok() ? restore_backup_file(arguments, file) : status;
  });
}

Result<backup::Backup> backup_to_restore(const BackupSource& source, const std::string& name) {
  for (const auto& backup : source.backups)
    if (backup.name() == name) return backup;
  if (!name.empty()) return Status(Code::not_found, source.place + " has no backup " + name);
  const int64_t now_s = unix_seconds(system_clock().wall());
  const auto chosen = backup::choose_backup(source.backups, now_s);
  if (!chosen.ok())
    return Status(chosen.status().code(), source.place + " " + chosen.status().message());
  if (const auto newer = backup::newer_untried(source.backups, *chosen))
    say("warning: " + newer->name() +
        " is newer, but its node could not restore it on trial; to use it, append its name");
  return chosen;
}

Status restore_from(const Arguments& arguments, std::string place) {
  std::error_code ignored;
  if (!place.starts_with("s3://") && !std::filesystem::is_directory(place, ignored))
    return restore_backup_file(arguments, place);
  std::string name = place.substr(place.rfind('/') + 1);
  if (backup::parse_backup(name, 0))
    place.resize(place.size() - name.size());
  else
    name.clear();
  const auto source = open_backup_source(arguments, place);
  SHOAL_TRY(source);
  SHOAL_ASSIGN(const auto chosen, backup_to_restore(*source, name));
  say("restoring " + source->place + chosen.name());
  if (source->bucket) return restore_from_bucket(arguments, *source->bucket, chosen);
  return restore_backup_file(arguments, source->place + chosen.name());
}

Status run_backup_restore(const Arguments& arguments) {
  if (arguments.words().size() != 1) return {Code::bad_request, "name one file, folder or bucket"};
  SHOAL_TRY(data_dir_of(arguments));
  if (arguments.has("recovery-key"))
    SHOAL_TRY(cluster::read_recovery_key(arguments.get("recovery-key")));
  const Status status = restore_from(arguments, arguments.words()[0]);
  // bad_request means invalid usage here, but a damaged file is a different error.
  return status.code() == Code::bad_request ? Status(Code::invalid, status.message()) : status;
}

}  // namespace

Status with_temporary_file(const std::string& content,
                           const std::function<Status(const std::string& path)>& use) {
  SHOAL_ASSIGN(const auto temporary, push::open_temporary_file());
  const std::string file = descriptor_path(fileno(temporary.get()));
  const Status status = use(file);
  if (status.ok()) return status;
  const std::string name =
      status.code() == Code::internal
          ? "the copy of the backup in " + push::temporary_folder() + " ($TMPDIR)"
          : content;
  // The path means nothing to the user.
  std::string text = status.message();
  if (const size_t at = text.find(file); at != text.npos) text.replace(at, file.size(), name);
  return {status.code(), text};
}

std::vector<Option> with_s3_options(std::vector<Option> own) {
  own.push_back({"s3-endpoint", "URL", "the S3 server (default: $AWS_ENDPOINT_URL, or Amazon's)"});
  own.push_back({"s3-region", "NAME", "the bucket's region (default: $AWS_REGION, or us-east-1)"});
  own.push_back({"s3-ca", "FILE", "trust the certificate authorities in this PEM file"});
  return own;
}

Status read_s3_options(const Arguments& arguments, backup::Entries& settings) {
  // The environment counts only when a command names a bucket, and never moves one to a new server.
  const bool names_url = arguments.has("s3-url") || !arguments.words().empty();
  constexpr std::tuple<const char*, const char*, bool> variables[] = {
      {"s3-access-key-id", "AWS_ACCESS_KEY_ID", true},
      {"s3-secret-access-key", "AWS_SECRET_ACCESS_KEY", true},
      {"s3-endpoint", "AWS_ENDPOINT_URL", false},
      {"s3-region", "AWS_REGION", false}};
  for (const auto& [name, variable, is_credential] : variables) {
    const char* value = names_url ? std::getenv(variable) : nullptr;
    if (value && *value && (is_credential || !settings.contains(name))) settings[name] = value;
    if (arguments.has(name)) settings[name] = arguments.get(name);
    if (names_url && is_credential && !settings.contains(name))
      return {Code::bad_request,
              "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY to the credentials of the bucket"};
  }
  if (arguments.has("s3-ca")) {
    SHOAL_ASSIGN(settings["s3-ca"], read_whole_file(arguments.get("s3-ca")));
  }
  return {};
}

Command backup_list_verb() {
  return {"backup list",
          "[FOLDER | s3://BUCKET[/FOLDER]] [-o json]",
          "Lists the backups on the nodes, in a folder or in a bucket",
          "TRIAL is `restored` if the node has restored the file on trial, and `untried` if it\n"
          "could not. A bucket needs $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY.\n",
          with_cluster_options(with_s3_options({})),
          run_backup_list};
}

Command backup_restore_verb() {
  return {"backup restore",
          "(FILE | FOLDER | s3://BUCKET[/FOLDER][/FILE]) --recovery-key KEY [--data-dir DIR]",
          "Fills the data directory of a new first node from a backup",
          "Run it on a machine that has no node. From a folder or a bucket, it takes the newest\n"
          "good backup. It checks the file, the key and the free space first, and changes nothing\n"
          "if it refuses. Then start the node with `shoal init`, and join the other machines.\n"
          "A bucket needs $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY.\n"
          "To go back to a backup on the same machines, use `shoal create --from-backup`.\n\n"
          "  shoal backup restore s3://backups/prod --recovery-key recovery.key\n",
          with_s3_options({{"recovery-key", "KEY", "the file that `shoal backup key` has printed"},
                           {"data-dir", "DIR", "the data directory to fill"},
                           {"config", "FILE", "fill the data directory of this configuration"},
                           output_option()}),
          run_backup_restore};
}

}  // namespace shoal::cli
