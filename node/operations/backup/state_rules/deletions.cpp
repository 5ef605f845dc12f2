// Decides which backups of the cluster's state a job deletes.

#include "node/operations/backup/state_rules/deletions.hpp"

#include <algorithm>
#include <set>

namespace shoal::backup {

bool keeps_newest_good(Backups all, const Backups& expired, int64_t now_s) {
  const auto before = newest_good(all, now_s);
  if (!before) return true;

  for (const Backup& each : expired) std::erase(all, each);
  const auto after = newest_good(all, now_s);
  return after && after->rank() == before->rank();
}

bool proves_damage(const Status& trial) {
  return trial.code() == Code::bad_request;
}

BucketCleanup plan_bucket_cleanup(const Backups& listed, const Backup& uploaded,
                                  const Retention& retention, int64_t now_s) {
  if (std::ranges::count(listed, uploaded) == 0) return {.upload_is_incomplete = true};

  // If a server listed an object twice, the second entry could expire while the first one stays.
  Backups distinct;
  std::set<std::string> names;
  for (const Backup& each : listed) {
    const bool is_new = names.insert(each.name()).second;
    if (is_new && each.series() == uploaded.series()) distinct.push_back(each);
  }
  return {.expired = expired_backups(std::move(distinct), retention, now_s)};
}

}  // namespace shoal::backup
