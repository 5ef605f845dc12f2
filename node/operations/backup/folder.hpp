#pragma once
// The backups on a node's disk. The functions block. For this folder only.

#include "actors/cluster/backup/rules/schedule.hpp"
#include "node/operations/backup/backups.hpp"

namespace shoal::backup {

// Creates the folder if it is missing, deletes the backups that have expired or need too much
// space, and returns the others, the newest first. Files with other names are never touched.
Result<Backups> prune_folder(const BackupSetup& setup, const Retention& retention, int64_t now_s);

// Deletes the temporary files of a job that has ended.
void remove_leftovers(const std::string& data_dir);

// Returns the bytes that must stay free on the disk of `folder`, on which `backups` are stored.
uint64_t free_bytes_min(const BackupSetup& setup, const std::string& folder,
                        const Backups& backups);

}  // namespace shoal::backup
