#pragma once
// Scheduled backups on a node (docs/how-to/backups.md). state_rules/ decides; the Sync
// here starts the jobs, deletes old files, and publishes the node's report.

#include "actors/api/server/extensions.hpp"
#include "node/agent/resources/eviction/policy/policy.hpp"
#include "node/base/sync/sync.hpp"
#include "node/base/sync/writer.hpp"
#include "node/operations/backup/job/recovery_key.hpp"
#include "node/operations/backup/state_rules/state_backups.hpp"
#include "storage/disk_pressure/disk_pressure.hpp"

namespace shoal::backup {

// The references must outlive the Sync.
struct BackupSetup {
  node::WriterSetup writer;
  std::string program;   // the path of shoal-backup
  std::string data_dir;  // of the node
  std::string cluster;   // its id
  std::function<DataKeys()> data_keys;
  disk_pressure::DiskLimit soft_limit;       // below this free space, the node refuses writes
  std::vector<agent::Thresholds> evictions;  // at which the node evicts pods
  std::function<bool()> has_leader;
  metrics::Registry* metrics = nullptr;
};

// For nodes with a replica. Wake it when an object with one of these keys changes.
inline constexpr std::string_view object_keys[] = {"/secrets/kube-system/shoal-backup",
                                                   "/secrets/kube-system/shoal-recovery-key",
                                                   "/configmaps/kube-system/shoal-backup-status"};
node::SyncSpec backup_sync(BackupSetup setup);

// Adds the metrics that are the same on all nodes. The references must outlive the registry's use.
void measure_backups(metrics::Registry& metrics, const objects::LocalReplica& replica,
                     const Clock& clock);

// Serves recovery_key_path, and passes all other requests on to `others`.
std::shared_ptr<api::Extensions> with_recovery_key(std::shared_ptr<api::Extensions> others,
                                                   const objects::LocalReplica& replica,
                                                   std::function<DataKeys()> data_keys);

// The functions below manage the backups on the node's disk. They block. For this folder only.

// Creates the folder if it is missing, and lists it. Files with other names are ignored.
Result<BackupFolder> read_folder(const BackupSetup& setup, int64_t now_s);

// Deletes the `expired` backups, and returns the others.
Result<BackupFolder> delete_from_folder(const BackupSetup& setup, BackupFolder folder,
                                        const Backups& expired, int64_t now_s);

// Deletes the temporary files of a job that saves. No such job may be running.
void remove_leftovers(const std::string& data_dir);

// Returns the bytes that must stay free on the disk of `folder`, on which `backups` are stored.
uint64_t free_bytes_min(const BackupSetup& setup, const std::string& folder,
                        const Backups& backups);

}  // namespace shoal::backup
