#pragma once
// The decisions with which the job of a Task deletes backups of the cluster's state, and the
// condition that is asserted before any of them expires. Pure.

#include "actors/cluster/backup/rules/schedule.hpp"

namespace shoal::backup {

// Whether a good backup with the highest rank is left if `expired` are deleted from `all`.
bool keeps_newest_good(Backups all, const Backups& expired, int64_t now_s);

// Whether the error of a trial restore proves that the new backup is damaged, so that it must be
// deleted. After any other error, such as a full disk, it stays under its untried name.
bool proves_damage(const Status& trial);

// What a job deletes in the bucket after its upload.
struct BucketCleanup {
  // Any web server or proxy can answer an upload with success, so only the listing proves it. Under
  // its final name, an incomplete upload would be chosen for a restore, and would displace a good
  // backup. So it is deleted, and nothing else is.
  bool upload_is_incomplete = false;
  Backups expired;
};
// `listed` are the backups in the bucket. Only those of the upload's series can expire. A restored
// copy of the cluster has another series, so a rehearsal deletes no real backups.
BucketCleanup plan_bucket_cleanup(const Backups& listed, const Backup& uploaded,
                                  const Retention& retention, int64_t now_s);

}  // namespace shoal::backup
