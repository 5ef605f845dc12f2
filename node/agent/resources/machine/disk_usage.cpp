#include "node/agent/resources/machine/disk_usage.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <cstring>
#include <filesystem>
#include <fstream>

#include "schema/base/fd.hpp"

namespace shoal::agent {
namespace {

// A pod can change its files during the walk, so no path is resolved twice. The walk follows no
// symbolic links and stays on one file system. Hard links count once.
struct DiskWalk {
  static constexpr int depth_max = 256;
  // Deeper folders could hide anything, so they count as more than any limit or request.
  static constexpr int64_t unmeasurable = int64_t{1} << 46;
  DiskUsage usage;
  std::optional<dev_t> device;
  std::set<ino_t> linked;

  void add(int parent, const char* name, int depth) {
    struct stat file;
    if (fstatat(parent, name, &file, AT_SYMLINK_NOFOLLOW) != 0) return;
    if (!device) device = file.st_dev;
    const bool is_folder = S_ISDIR(file.st_mode);
    if (is_folder ? file.st_dev != device : file.st_nlink > 1 && !linked.insert(file.st_ino).second)
      return;
    usage.bytes += file.st_blocks * 512;
    ++usage.inodes;
    if (!is_folder) return;
    if (depth == depth_max) return void(usage = {unmeasurable, unmeasurable});
    Fd fd(openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    DIR* folder = fd ? fdopendir(fd.get()) : nullptr;
    if (!folder) return;
    fd.release();
    while (const dirent* entry = readdir(folder))
      if (std::strcmp(entry->d_name, ".") != 0 && std::strcmp(entry->d_name, "..") != 0)
        add(dirfd(folder), entry->d_name, depth + 1);
    closedir(folder);
  }
};

// Uses the attributes that the kernel has cached, because the server of a file system can hang.
std::optional<struct statx> cached_attributes(const std::string& path) {
  struct statx file;
  if (statx(AT_FDCWD, path.c_str(), AT_STATX_DONT_SYNC, STATX_BASIC_STATS | STATX_MNT_ID, &file) !=
      0)
    return std::nullopt;
  return file;
}

struct DeletedFileSearch {
  dev_t device;
  DeletedFiles found;
  std::set<std::pair<dev_t, ino_t>> seen;
  int links_left = 200'000;

  // `folder` is in /proc, and has links to the files that a process holds.
  void add(const std::string& folder, uint64_t root_mount) {
    std::error_code error;
    for (std::filesystem::directory_iterator at(folder, error), end;
         !error && at != end && links_left-- > 0; at.increment(error)) {
      const auto file = cached_attributes(at->path());
      if (!file || !S_ISREG(file->stx_mode) || file->stx_nlink > 0) continue;
      const dev_t own_device = makedev(file->stx_dev_major, file->stx_dev_minor);
      if (!seen.emplace(own_device, file->stx_ino).second) continue;
      const DiskUsage usage{int64_t(file->stx_blocks) * 512, 1};
      if (own_device == device)
        found.on_device += usage;
      else if (file->stx_mask & STATX_MNT_ID && file->stx_mnt_id == root_mount)
        found.in_layers += usage;
    }
  }
};

}  // namespace

DiskUsage usage_below(const std::string& folder, std::optional<dev_t> only_on) {
  DiskWalk walk{.device = only_on};
  walk.add(AT_FDCWD, folder.c_str(), 0);
  return walk.usage;
}

std::map<std::string, std::string> mounted_layers() {
  constexpr std::string_view option = ",upperdir=";
  std::map<std::string, std::string> layers;
  std::ifstream mounts("/proc/self/mounts");
  for (std::string source, target, rest;
       mounts >> source >> target && std::getline(mounts, rest);) {
    const size_t at = rest.find(option), begin = at + option.size();
    if (at != rest.npos && target.ends_with("/rootfs"))
      layers.emplace(std::filesystem::path(target).parent_path().filename(),
                     rest.substr(begin, rest.find_first_of(", ", begin) - begin));
  }
  return layers;
}

DeletedFiles deleted_files_of(const std::vector<pid_t>& processes, dev_t device) {
  DeletedFileSearch search{.device = device};
  for (const pid_t pid : processes) {
    const std::string process = "/proc/" + std::to_string(pid);
    if (const auto root = cached_attributes(process + "/root"))
      for (const char* links : {"/fd", "/map_files"}) search.add(process + links, root->stx_mnt_id);
  }
  return search.found;
}

}  // namespace shoal::agent
