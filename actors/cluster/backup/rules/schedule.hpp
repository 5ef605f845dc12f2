#pragma once
// Decides when a node makes a backup, which node uploads, and which backups are deleted. Nodes
// decide this without a coordinator, from their own files and each other's reports. Pure.

#include <cstdint>
#include <span>

#include "actors/cluster/backup/rules/report.hpp"

namespace shoal::backup {

// The position of a node among those that make backups.
struct Turn {
  size_t index = 0;
  size_t count = 1;
};

// The nodes take turns at evenly spaced times within the interval, so that they are not busy
// together. Returns whether the node has made no good backup since its last turn began.
bool is_due(const Backups& own, int64_t interval_s, Turn turn, int64_t now_s);

// Returns the pause after this number of failures in a row.
int64_t retry_delay_s(int failures);

struct Disk {
  uint64_t size = 0, free = 0;  // bytes
  uint64_t backups = 0;         // the bytes that backups use now
};

// Returns the free space that backups must leave. With less than `needed`, the node refuses writes.
// `wanted` are the thresholds at which it evicts pods. A threshold is ignored if the free space
// would be below it even without backups.
uint64_t free_bytes_min(const Disk& disk, uint64_t needed, std::span<const uint64_t> wanted);
// Returns how much space the stored backups may use. It leaves room for the next backup and its
// trial restore.
uint64_t stored_bytes_max(const Disk& disk, uint64_t free_min);

// Returns the backups to delete. The newest good one always stays, and so does an untried one that
// is newer. The rules count backups and do not measure ages, so a wrong clock cannot delete all.
Backups expired_backups(Backups backups, const Retention& retention, int64_t now_s,
                        uint64_t bytes_max = UINT64_MAX);

// The first of the `healthy` nodes uploads. Each further node also uploads while all nodes before
// it fail.
bool is_uploader(const std::string& self, std::span<const std::string> healthy,
                 const Reports& reports, const Settings& settings, int64_t now_s);
// Returns the newest backup of the uploader `self`, unless the bucket has one that is as new.
// It must be of the cluster's `epoch`: an upload deletes old backups of its own series, and a
// restored copy of a cluster must not delete those of the original.
std::optional<Backup> backup_to_upload(const std::string& self, uint64_t epoch,
                                       const Reports& reports, const Bucket& bucket, int64_t now_s);

}  // namespace shoal::backup
