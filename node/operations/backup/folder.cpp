#include "node/operations/backup/backups.hpp"

#include <sys/stat.h>

#include <filesystem>

#include "node/operations/backup/job/job.hpp"

namespace shoal::backup {
namespace {

namespace fs = std::filesystem;

Disk disk_of(const std::string& folder, const Backups& backups) {
  std::error_code error;
  const auto space = fs::space(folder, error);
  Disk disk = error ? Disk() : Disk{space.capacity, space.available};
  for (const auto& backup : backups) disk.backups += backup.bytes;
  return disk;
}

Result<Backups> list_folder(const std::string& folder, const std::string& cluster) {
  Backups backups;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    std::error_code no_file;
    const auto backup = parse_backup(at->path().filename().string(), at->file_size(no_file));
    if (backup && !no_file && cluster.starts_with(backup->cluster)) backups.push_back(*backup);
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

Result<Backups> prune_folder(const BackupSetup& setup, const Retention& retention, int64_t now_s) {
  const std::string folder = backup_folder(setup.data_dir);
  mkdir(folder.c_str(), 0700);
  SHOAL_ASSIGN(auto backups, list_folder(folder, setup.cluster));
  const uint64_t bytes_max =
      stored_bytes_max(disk_of(folder, backups), free_bytes_min(setup, folder, backups));
  for (const auto& expired : expired_backups(backups, retention, now_s, bytes_max)) {
    const std::string file = folder + "/" + expired.name();
    std::error_code error;
    fs::remove(file, error);
    if (error) return Status(Code::internal, "cannot delete " + file + ": " + error.message());
    std::erase(backups, expired);
  }
  sort_backups(backups, now_s);
  return backups;
}

void remove_leftovers(const std::string& data_dir) {
  const std::string unfinished = backup_folder(data_dir) + "/" + std::string(unfinished_name);
  std::error_code ignored;
  for (const auto& path : {unfinished, unfinished + ".part", trial_folder(data_dir)})
    fs::remove_all(path, ignored);
}

}  // namespace shoal::backup
