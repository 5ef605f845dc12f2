#pragma once
// The values that a broker, a node and its job exchange (docs/internals/volume-backups.md). The
// readers accept any JSON. Pure.

#include <vector>

#include "actors/cluster/backup/rules/settings.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::backup {

// For one repository, so only the node of that volume can fill the list. The oldest are cut.
inline constexpr size_t snapshots_listed_max = 1000;
inline constexpr size_t snapshot_id_digits = 16;

// A backup that a broker has recorded as good. Lists of them are in the order of these commits,
// which depends on no clock.
struct GoodBackup {
  std::string id;        // the first snapshot_id_digits of restic's snapshot
  int64_t time_s = 0;    // when it began, by the clock of the broker
  bool changed = false;  // files changed while they were read, so they may not fit together
};
using GoodBackups = std::vector<GoodBackup>;

// The activities of a node during a backup. `shoal volume list` shows these words.
namespace activity {
inline constexpr const char* command = "command";
inline constexpr const char* waiting = "waiting";  // for a place among the jobs of the node
inline constexpr const char* saving = "saving";
}  // namespace activity

// Identifies an order in each later question about it. It grants nothing.
struct Ticket {
  std::string volume;      // a PersistentVolume; empty: the pushed images of the node
  std::string repository;  // its id
  std::string bucket;      // Bucket::location()
  bool restores = false;
  std::string request;  // Repository::request, or the value of restore_annotation
  int64_t attempt = 0;  // Repository::attempts
  int64_t began_s = 0;
  std::vector<std::string> images;  // the marks of the images that are saved
  int64_t epoch = 0;                // of the writer of a replicated volume
};

struct PodCommand {
  std::string pod, pod_uid, container;
  int64_t restarts = 0;
  std::vector<std::string> words;  // empty: there is no command
  std::string obstacle = "";       // why a command that is needed cannot run; the backup then fails
};

// One backup or restore.
struct Order {
  Ticket ticket;
  std::string folder;    // in the node's folder of volumes; the node makes it a path
  std::string password;  // of this repository only; never logged
  Bucket bucket;         // without credentials
  Retention retention;
  PodCommand command;
  int64_t read_part = 0;           // also prune, and read this one of check_parts; 0: do neither
  int64_t at_s = 0;                // restore the last snapshot up to this time; 0: the newest
  std::vector<std::string> files;  // the blobs to restore, as OWNER/HEX
  // Set by the node: a folder on the same disk for the job, and the bytes that must stay free.
  std::string work;
  int64_t free_min = 0;
  bool is_replicated = false;  // the parent of `folder` is a file system that can be fenced
  std::vector<std::string> monitors = {};  // the addresses of Ceph, for a replicated volume
  std::string namespace_ = "";             // of the claim
  GoodBackups recorded = {};               // of the repository
  // The cluster has gone back to an earlier state, so the bucket may have later backups.
  bool record_is_outdated = false;
};
inline constexpr int64_t check_parts = 30;

// The orders that a node cannot begin now, because of those that it has.
struct Busy {
  std::vector<std::string> volumes;
  // Their uids. A second command would overwrite the dump that a job is reading.
  std::vector<std::string> pods;
  std::vector<std::string> namespaces;  // that have used up their share of the node's jobs
};

// A restore fills this folder, and renames its content when that is complete.
inline std::string staging_folder(const std::string& work) {
  return work + "/restore";
}

struct OrderResult {
  std::string error;           // empty: success
  bool folder_exists = false;  // so nothing was restored
  // The times of the snapshots that the bucket still has, or that of the restored one.
  std::vector<int64_t> snapshots;
  int64_t bytes = 0;            // of the files that were saved or restored
  std::string id = "";          // of the new snapshot
  bool changed = false;         // see GoodBackup
  bool command_failed = false;  // or could not run
};

json::Value json_of(const Ticket& ticket);
json::Value json_of(const Order& order);
json::Value json_of(const OrderResult& result);
json::Value json_of(const GoodBackups& backups);
json::Value json_of(const Busy& busy);
GoodBackups good_backups_in(const json::Array& list);
Busy busy_in(const json::Value& value);
Ticket ticket_in(const json::Value& value);
Order order_in(const json::Value& value);
// Bounds the result, and makes its error safe for terminals.
OrderResult result_in(const json::Value& value);

template <class T>
json::Array json_list(const std::vector<T>& values) {
  return {values.begin(), values.end()};
}

}  // namespace shoal::backup
