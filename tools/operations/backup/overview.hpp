#pragma once
// Overview is the state of a cluster's backups, as a client reads it from the API. Pure.

#include <functional>

#include "actors/cluster/backup/rules/report.hpp"
#include "actors/cluster/rules/check.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::backup {

struct Overview {
  Reports reports;
  std::optional<Settings> settings;  // missing if the user may not read Secrets
  bool key_unsaved = false;
  int64_t now_s = 0;
  std::string request = "";  // the last one; see request_entry
};

std::string secret_path(std::string_view name = "");  // without a name: of the collection
std::string status_path();

// Returns the body of a successful GET.
using GetObject = std::function<Result<std::string>(const std::string& target)>;
// Returns the decoded data of a Secret in kube-system; it is empty if the Secret is missing.
Result<Entries> read_secret(const GetObject& get, std::string_view name);
// With `stale`, the answering node does not ask the leader.
Result<Overview> read_overview(const GetObject& get, int64_t now_s, bool stale);

// For `shoal status`: the age of the last good backup, and warnings.
std::string summary_text(const Overview& overview);
json::Value summary_json(const Overview& overview);
std::vector<cluster::Check> checks_of(const Overview& overview);

std::string settings_text(const Settings& settings);  // without credentials
json::Value settings_json(const Settings& settings);
std::string backups_table(const Backups& backups, int64_t now_s);
json::Value backups_json(const Backups& backups, int64_t now_s);

// The progress of the nodes with the request of `shoal backup now`.
struct Progress {
  std::string waiting_for;  // empty: the request is finished
  Backups saved;
  std::optional<Backup> uploaded;
  std::vector<std::string> problems;  // of single nodes
  Status result;  // an error if no node has saved a backup, or if the bucket has got none
};
Progress progress_of(const Overview& overview, const std::string& request,
                     const std::vector<std::string>& nodes);

// Returns the newest good backup. The error is `conflict` if the backups are of several clusters or
// epochs, because the newest one may then be that of a rehearsal. It is also `conflict` if only
// some backups are dated in the future, because their names then do not tell which is the newest.
Result<Backup> choose_backup(Backups backups, int64_t now_s);
// Returns the newest backup if it has had no trial restore and is newer than `chosen`.
std::optional<Backup> newer_untried(Backups backups, const Backup& chosen);

}  // namespace shoal::backup
