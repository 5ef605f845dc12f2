#include "node/agent/volumes/volume_writer.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <set>

#include "node/agent/volumes/mounts.hpp"
#include "node/agent/volumes/persistent_folder.hpp"
#include "node/base/folder_entries.hpp"
#include "node/runtime/logs/pod_logs.hpp"
#include "schema/base/files.hpp"
#include "schema/base/random.hpp"

namespace shoal::agent {
namespace {

constexpr int open_folders_max = 32;

class Removal {
 public:
  explicit Removal(const std::function<bool()>& should_pause) : should_pause_(should_pause) {}

  bool run(const std::string& path) {
    do {
      has_moved_ = false;
      remove_entry(-1, AT_FDCWD, path.c_str(), 0);
    } while (has_moved_ && !paused_);
    return !paused_;
  }

 private:
  // Folders that lie too deep are moved into `top`, where the next pass finds them.
  void remove_entry(int top, int parent, const char* name, int depth) {
    if (unlinkat(parent, name, 0) == 0) return note_progress();
    if (errno == ENOENT) return;
    if (depth == open_folders_max) {
      if (renameat(parent, name, top, std::to_string(entropy()).c_str()) != 0) return;
      has_moved_ = true;
      return note_progress();
    }
    Fd fd(openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    if (DIR* folder = fd ? fdopendir(fd.get()) : nullptr) {
      const int own = fd.release();
      for (const dirent* entry; !paused_ && (entry = readdir(folder));)
        if (const std::string_view child = entry->d_name; child != "." && child != "..")
          remove_entry(depth == 0 ? own : top, own, entry->d_name, depth + 1);
      closedir(folder);
    }
    if (unlinkat(parent, name, AT_REMOVEDIR) == 0 && depth > 0) note_progress();
  }

  void note_progress() { paused_ = paused_ || (should_pause_ && should_pause_()); }

  const std::function<bool()>& should_pause_;
  bool has_moved_ = false, paused_ = false;
};

namespace fs = std::filesystem;

constexpr const char* data_link = "..data";

Status refused(const std::string& what) {
  return {Code::unavailable, what + ": " + std::strerror(errno)};
}

// Creates a folder and its missing parents with this mode, independently of the umask, because
// programs of any user must be able to access the content.
Status make_folder(const std::string& path, mode_t mode) {
  std::error_code error;
  std::string parent = fs::path(path).parent_path();
  if (!parent.empty() && !fs::exists(parent, error)) SHOAL_TRY(make_folder(parent, mode));
  if (mkdir(path.c_str(), mode) != 0 && errno != EEXIST) return refused(path);
  if (chmod(path.c_str(), mode) != 0) return refused(path);
  return {};
}

// Without root, there is only one user and one group, so the owner cannot be changed.
bool give_to(int fd, std::optional<uint32_t> user, std::optional<uint32_t> group) {
  if ((!user && !group) || geteuid() != 0) return true;
  return fchown(fd, user.value_or(uid_t(-1)), group.value_or(gid_t(-1))) == 0;
}

Status write_file(const std::string& path, const VolumeFile& file,
                  std::optional<uint32_t> group = std::nullopt) {
  std::error_code error;
  std::string folder = fs::path(path).parent_path();
  if (!fs::exists(folder, error)) SHOAL_TRY(make_folder(folder, 0755));
  const Fd fd(open(path.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!fd) return refused(path);
  const bool good = write_all(fd.get(), file.content) && give_to(fd.get(), file.owner, group) &&
                    fchmod(fd.get(), file.mode) == 0;
  return good ? Status() : refused(path);
}

std::string present_version(const std::string& folder) {
  std::error_code error;
  return fs::read_symlink(folder + "/" + data_link, error).string();
}

bool is_as_planned(const std::string& version, const std::vector<VolumeFile>& files) {
  size_t found = 0;
  std::error_code error;
  for (const auto& entry : fs::recursive_directory_iterator(version, error))
    found += entry.is_regular_file(error);
  if (error || found != files.size()) return false;
  return std::all_of(files.begin(), files.end(), [&](const VolumeFile& file) {
    struct stat facts{};
    std::string path = version + "/" + file.path;
    return stat(path.c_str(), &facts) == 0 && (facts.st_mode & 0777) == file.mode &&
           read_file(path) == file.content;
  });
}

// Replaces a symbolic link atomically.
Status point(const std::string& link, const std::string& target) {
  const std::string temporary = fs::path(link).replace_filename("..data_tmp");
  unlink(temporary.c_str());
  if (symlink(target.c_str(), temporary.c_str()) != 0) return refused(temporary);
  if (rename(temporary.c_str(), link.c_str()) != 0) return refused(link);
  return {};
}

// Creates the names that a container sees. Each first part of a path is a link through ..data.
Status link_names(const std::string& folder, const std::vector<VolumeFile>& files) {
  std::set<std::string> wanted;
  for (const auto& file : files) wanted.insert(file.path.substr(0, file.path.find('/')));
  for (const auto& name : wanted) {
    std::error_code error;
    std::string target = std::string(data_link) + "/" + name;
    if (fs::read_symlink(folder + "/" + name, error) == target) continue;
    SHOAL_TRY(point(folder + "/" + name, target));
  }
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(folder, error)) {
    std::string name = entry.path().filename();
    if (!name.starts_with("..") && !wanted.contains(name)) fs::remove(entry.path(), error);
  }
  return {};
}

std::string next_version(const std::string& folder, const std::string& present) {
  std::error_code error;
  for (uint64_t n = 1;; ++n) {
    std::string name = "..v" + std::to_string(n);
    if (name == present) continue;
    fs::remove_all(folder + "/" + name, error);  // incomplete files from an earlier crash
    return name;
  }
}

Status write_files(const VolumePlan& plan, const std::string& folder) {
  SHOAL_TRY(make_folder(folder, 0755));
  std::string present = present_version(folder);
  if (!present.empty() && is_as_planned(folder + "/" + present, plan.files))
    return link_names(folder, plan.files);
  std::string version = next_version(folder, present);
  SHOAL_TRY(make_folder(folder + "/" + version, 0755));
  for (const auto& file : plan.files)
    SHOAL_TRY(write_file(folder + "/" + version + "/" + file.path, file, plan.group));
  SHOAL_TRY(point(folder + "/" + data_link, version));
  SHOAL_TRY(link_names(folder, plan.files));
  std::error_code error;
  if (!present.empty()) fs::remove_all(folder + "/" + present, error);
  return {};
}

// New files in the folder inherit its group.
Status make_empty(const VolumePlan& plan, const std::string& path) {
  std::error_code error;
  if (fs::exists(path, error)) return {};
  SHOAL_TRY(make_folder(fs::path(path).parent_path(), 0755));
  SHOAL_TRY(make_folder(path, 0777));
  if (!plan.group || geteuid() != 0) return {};
  bool given = chown(path.c_str(), uid_t(-1), *plan.group) == 0 && chmod(path.c_str(), 02777) == 0;
  return given ? Status() : refused(path);
}

Status check_host_path(const VolumePlan& plan) {
  const auto& type = plan.host_path_type;
  if (type.empty()) return {};  // it may be a remote volume that hangs
  std::error_code error;
  auto wrong = [&](const char* what) {
    return Status(Code::invalid,
                  "hostPath type check failed: " + plan.host_path + " is not " + what);
  };
  if (type == "DirectoryOrCreate" && !fs::exists(plan.host_path, error))
    return make_folder(plan.host_path, 0755);
  if (type == "FileOrCreate" && !fs::exists(plan.host_path, error))
    return write_file(plan.host_path, VolumeFile{"", "", 0644});
  auto status = fs::status(plan.host_path, error);
  if (type.starts_with("Directory") && !fs::is_directory(status)) return wrong("a directory");
  if ((type == "File" || type == "FileOrCreate") && !fs::is_regular_file(status))
    return wrong("a file");
  if (type == "CharDevice" && !fs::is_character_file(status)) return wrong("a character device");
  if (type == "BlockDevice" && !fs::is_block_file(status)) return wrong("a block device");
  if (type == "Socket" && !fs::is_socket(status)) return wrong("a socket file");
  return {};
}

void remove_unless_mounted(const std::string& path) {
  std::error_code ignored;
  if (!fs::is_directory(fs::symlink_status(path, ignored)) || unmount_below(path))
    remove_tree(path);
}

// Removes only empty folders, so that no mistake can delete the files of a persistent volume.
void remove_aliases(const std::string& folder) {
  if (!unmount_below(folder)) return;
  for (const fs::path& alias : node::entries_of(folder)) {
    rmdir((alias / "mount").c_str());
    rmdir(alias.c_str());
  }
  rmdir(folder.c_str());
}

}  // namespace

bool remove_tree(const std::string& path, const std::function<bool()>& should_pause) {
  return Removal(should_pause).run(path);
}

Status write_volumes(const std::vector<VolumePlan>& plans, const std::string& pod_dir) {
  if (plans.empty()) return {};
  // The folder of all pods is private, but inside a pod's own folder, containers of any user need
  // access.
  SHOAL_TRY(make_folder(pod_dir + "/volumes", 0755));
  for (const auto& plan : plans) {
    Status status;
    switch (plan.kind) {
      case VolumePlan::Kind::folder:
        status = make_empty(plan, volume_path(plan, pod_dir));
        break;
      case VolumePlan::Kind::image:  // the runtime mounts it
        break;
      case VolumePlan::Kind::host_path:
        status = check_host_path(plan);
        break;
      case VolumePlan::Kind::persistent:
        status = prepare_persistent_folder(plan);
        break;
      case VolumePlan::Kind::files:
        if (plan.outdated.empty()) status = write_files(plan, volume_path(plan, pod_dir));
        break;
    }
    if (!status.ok()) return {status.code(), "volume \"" + plan.name + "\": " + status.message()};
  }
  return {};
}

void release_storage(const std::string& pod_dir, bool logs) {
  unmount_below(pod_dir + "/" + pinned_sub_paths);
  remove_aliases(pod_dir + "/" + local_volumes);
  remove_unless_mounted(pod_dir + "/" + empty_dir_volumes);
  if (logs) runtime::remove_pod_logs(pod_dir);
}

std::vector<Uid> pods_with_files(const std::string& pods_dir) {
  std::vector<Uid> uids;
  std::error_code ignored;
  for (const fs::path& entry : node::entries_of(pods_dir))
    if (fs::is_directory(entry, ignored) && entry.filename() != "lost+found")
      uids.push_back(entry.filename());
  return uids;
}

// A driver may mount a persistent volume at any moment, so its folder is never entered.
void remove_pod_folder(const std::string& pod_dir) {
  runtime::remove_pod_logs(pod_dir);
  remove_aliases(pod_dir + "/" + local_volumes);
  const std::string volumes = pod_dir + "/volumes";
  const std::string only_if_empty[] = {pod_dir + "/" + csi_volumes, pod_dir + "/" + nfs_volumes,
                                       pod_dir + "/" + local_volumes, volumes, pod_dir};
  for (const std::string& folder : {pod_dir, volumes})
    for (const fs::path& entry : node::entries_of(folder))
      if (!std::ranges::count(only_if_empty, entry.string())) remove_unless_mounted(entry);
  for (const std::string& folder : only_if_empty) rmdir(folder.c_str());
}

}  // namespace shoal::agent
