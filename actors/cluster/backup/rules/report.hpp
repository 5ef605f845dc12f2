#pragma once
// The content of status_config_map. Each node with a replica writes its Report as JSON under its
// own name. Pure.

#include <map>

#include "actors/cluster/backup/rules/backup.hpp"
#include "actors/cluster/backup/rules/settings.hpp"

namespace shoal::backup {

// When the value of this entry changes, each node makes a backup. No node can have this name.
inline constexpr const char* request_entry = "_request";

struct Report {
  Backups backups;      // on the node's disk, the newest first
  std::string error;    // why the last attempt has failed
  std::string request;  // the last value of request_entry that the node has carried out

  std::string bucket;              // Bucket::location(), to which the next fields refer
  std::optional<Backup> uploaded;  // the last upload of this node
  std::string upload_error;

  bool operator==(const Report&) const = default;
};
using Reports = std::map<std::string, Report>;  // by node

std::string print_report(const Report& report);
// Accepts any entries, and omits what it does not understand.
Reports parse_reports(const Entries& status);

// These ignore backups that are untried or from the future.
std::optional<Backup> newest_good(const Backups& backups, int64_t now_s);
std::optional<Backup> newest_good(const Reports& reports, int64_t now_s);
std::optional<Backup> newest_upload(const Reports& reports, const Bucket& bucket, int64_t now_s);

}  // namespace shoal::backup
