#pragma once
// The decisions of the Sync `backups` of one replica: when it saves the cluster's state, when it
// uploads a backup, and what it reports. They build on actors/cluster/backup/rules. Pure.

#include "actors/cluster/backup/rules/schedule.hpp"
#include "node/operations/backup/protocol/backup_tasks.capnp.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"

namespace shoal::backup {

// The place for one job. Only the schedule and administrators start these jobs.
struct JobSlot {
  std::optional<Backup> running;  // from the start of a job until a decision has seen its outcome
  int failures = 0;               // in a row; new settings or a new key reset the count
  MonoTime retry_at;              // no scheduled job starts before this time
};

// What the Sync keeps from one decision to the next.
struct StateMemory {
  MonoTime first_backup_at;  // no scheduled backup starts before this time
  // The node's report, which may be ahead of the published one. Empty until the first decision has
  // copied it from there.
  std::optional<Report> report;
  // There are two slots, so that a bucket that hangs does not delay the next backup.
  JobSlot saving;
  JobSlot uploading;
  // The request that was the newest when `saving` started. The end of that job serves it.
  std::string request_of_job;
  // Of the two Secrets at the last decision.
  Revision settings_revision;
  Revision key_revision;
};

// The backups on the node's disk.
struct BackupFolder {
  Backups backups;         // of this cluster, the newest first
  uint64_t bytes_max = 0;  // the space that they may use
};

struct StateObservation {
  std::string node;
  std::string cluster;    // its id
  uint64_t epoch = 0;     // of the cluster
  uint64_t revision = 0;  // of the view
  int64_t now_s = 0;      // Unix time
  MonoTime now;
  bool has_leader = false;
  std::vector<std::string> replicas;  // the nodes that have one, sorted by name
  std::vector<std::string> healthy;   // those of them that are alive and do not stand back

  bool has_namespace = false;  // whether objects_namespace exists
  bool has_key = false;        // whether key_secret exists
  Revision key_revision;
  // Admission refuses invalid settings. If they exist nevertheless, nothing is deleted or uploaded.
  Result<Settings> settings = Settings();
  Revision settings_revision;
  Entries status;  // of status_config_map

  // Of the jobs in the two slots, once their processes are gone.
  std::optional<Outcome> save_outcome;
  std::optional<Outcome> upload_outcome;
  // Empty while a job saves, because its file is not complete. An error if the folder cannot be
  // listed, or an expired backup cannot be deleted.
  std::optional<Result<BackupFolder>> folder;
};

struct StateStep {
  enum class Kind : uint8_t {
    create_key,     // create the recovery key
    start_save,     // start the job of `saving`
    finish_save,    // log and count save_outcome, and free the slot
    start_upload,   // start the job of `uploading`
    finish_upload,  // log and count upload_outcome, and free the slot
    cancel_upload,  // kill the job of `uploading`, and free the slot
    publish,        // write StatePlan::status_entries
  };
  Kind kind;
  const char* reason = "";
  Backup backup = {};  // of the job, for the steps about one
};

struct StatePlan {
  StateMemory memory;            // for the next decision
  std::vector<StateStep> steps;  // to be carried out in this order
  Entries status_entries;        // the new data of status_config_map, for the step `publish`
  // When the next decision is needed, unless an object changes or a job ends earlier.
  std::optional<MonoTime> wake_at;
  Status status;  // why the node cannot make backups
};

// Whether the node manages its folder of backups. If not, the Sync does not touch that folder.
bool makes_backups(const StateObservation& observed);
// The first decision of a run: the backups to delete from the folder.
Backups backups_to_delete(const StateObservation& observed);
// The second, after these backups have left `observed.folder`.
StatePlan decide_state_backups(StateMemory memory, const StateObservation& observed);

}  // namespace shoal::backup
