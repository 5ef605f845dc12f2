// Lists and deletes the backups on the node's disk, and measures the space for them.

#include "node/operations/backup/backups.hpp"

#include <sys/stat.h>

#include <filesystem>

#include "node/operations/backup/job/job.hpp"
#include "node/operations/backup/state_rules/deletions.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::backup {
namespace {

namespace fs = std::filesystem;

Disk disk_of(const std::string& folder, const Backups& backups) {
  std::error_code error;
  const auto space = fs::space(folder, error);
  Disk disk = error ? Disk() : Disk{.size = space.capacity, .free = space.available};
  for (const auto& backup : backups) disk.backups += backup.bytes;
  return disk;
}

Result<Backups> list_folder(const std::string& folder, const std::string& cluster) {
  Backups backups;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    std::error_code not_a_file;
    const uint64_t bytes = at->file_size(not_a_file);
    const auto backup = parse_backup(at->path().filename().string(), bytes);
    if (backup && !not_a_file && cluster.starts_with(backup->cluster)) backups.push_back(*backup);
  }
  if (error) return Status(Code::internal, folder + ": " + error.message());
  return backups;
}

}  // namespace

uint64_t free_bytes_min(const BackupSetup& setup, const std::string& folder,
                        const Backups& backups) {
  const Disk disk = disk_of(folder, backups);

  std::vector<uint64_t> wanted;
  for (const auto& thresholds : setup.evictions)
    for (const auto& [signal, threshold] : thresholds)
      if (signal == agent::Signal::node_bytes || signal == agent::Signal::image_bytes)
        wanted.push_back(threshold.of(static_cast<int64_t>(disk.size)));
  return free_bytes_min(disk, setup.soft_limit.of(disk.size), wanted);
}

Result<BackupFolder> read_folder(const BackupSetup& setup, int64_t now_s) {
  const std::string path = backup_folder(setup.data_dir);
  mkdir(path.c_str(), 0700);
  SHOAL_ASSIGN(Backups backups, list_folder(path, setup.cluster));
  sort_backups(backups, now_s);

  const uint64_t bytes_max =
      stored_bytes_max(disk_of(path, backups), free_bytes_min(setup, path, backups));
  return BackupFolder{std::move(backups), bytes_max};
}

Result<BackupFolder> delete_from_folder(const BackupSetup& setup, BackupFolder folder,
                                        const Backups& expired, int64_t now_s) {
  SHOAL_INVARIANT(keeps_newest_good(folder.backups, expired, now_s),
                  "the newest good backup of a node never expires");

  for (const Backup& backup : expired) {
    const std::string file = backup_folder(setup.data_dir) + "/" + backup.name();
    std::error_code error;
    fs::remove(file, error);
    if (error) return Status(Code::internal, "cannot delete " + file + ": " + error.message());
    std::erase(folder.backups, backup);
  }
  return folder;
}

void remove_leftovers(const std::string& data_dir) {
  const std::string unfinished = unfinished_file(data_dir);
  std::error_code ignored;
  for (const auto& path : {unfinished, unfinished + ".part", trial_folder(data_dir)})
    fs::remove_all(path, ignored);
}

}  // namespace shoal::backup
