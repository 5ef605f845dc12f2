#include "node/runtime/shim/root_fs.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <tuple>

#include "node/runtime/shim/host/files.hpp"

namespace shoal::shim {
namespace {

// The size limits the files that a container writes outside its volumes. They use its memory.
constexpr const char* root_options = "mode=755,size=256m";
// Each container gets these folders empty and writable.
constexpr const char* scratch_folders[] = {"/tmp", "/run", "/dev/shm"};

bool exists(const std::string& path) {
  return access(path.c_str(), F_OK) == 0;
}

bool is_folder(const std::string& path) {
  struct stat file;
  return stat(path.c_str(), &file) == 0 && S_ISDIR(file.st_mode);
}

// Resolves symbolic links in the existing part of a path: /var/run/x becomes /run/x. Otherwise, a
// bind mount could follow an absolute link out of the container's file system.
std::string resolved(const std::string& path) {
  char buffer[PATH_MAX];
  for (size_t end = path.size(); end != std::string::npos && end > 0;
       end = path.rfind('/', end - 1))
    if (realpath(path.substr(0, end).c_str(), buffer) != nullptr) {
      std::string head = buffer;
      return (head == "/" ? "" : head) + path.substr(end);
    }
  return path;
}

// Mounts `from`, with all mounts below it, at `to`. Creates `to` if it is missing.
bool bind(const std::string& from, const std::string& to) {
  if (is_folder(from)) {
    make_folders(to);
  } else if (!exists(to)) {
    make_folders(to.substr(0, to.rfind('/')));
    mknod(to.c_str(), S_IFREG | 0644, 0);
  }
  return mount(from.c_str(), to.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0;
}

bool make_read_only(const std::string& path) {
  mount_attr attributes{.attr_set = MOUNT_ATTR_RDONLY};
  return syscall(SYS_mount_setattr, AT_FDCWD, path.c_str(), AT_RECURSIVE, &attributes,
                 sizeof attributes) == 0;
}

// The paths that must not come from the node: the hidden ones, and those that will be created.
std::vector<std::string> paths_to_omit(const RootFsSpec& spec) {
  std::vector<std::string> omitted(std::begin(scratch_folders), std::end(scratch_folders));
  for (const std::string& path : spec.hidden) omitted.push_back(resolved(path));
  for (const runtime::Mount& each : spec.mounts)
    if (!exists(each.container_path)) omitted.push_back(resolved(each.container_path));
  if (!exists(spec.working_dir)) omitted.push_back(resolved(spec.working_dir));
  return omitted;
}

bool show_entries(const std::string& root, const std::string& folder,
                  const std::vector<std::string>& omitted);

// Makes a path of the node appear below `root`. A folder that contains an omitted path is rebuilt
// entry by entry. What this user may not read or mount is left out.
bool show(const std::string& root, const std::string& path,
          const std::vector<std::string>& omitted) {
  struct stat file;
  if (std::ranges::count(omitted, path) > 0 || lstat(path.c_str(), &file) != 0) return true;
  const std::string copy = root + path;

  if (S_ISLNK(file.st_mode)) {
    char target[PATH_MAX] = {};
    return readlink(path.c_str(), target, sizeof target - 1) < 0 ||
           symlink(target, copy.c_str()) == 0;
  }

  const auto is_inside = [&](const std::string& each) { return each.starts_with(path + "/"); };
  if (S_ISDIR(file.st_mode) && std::ranges::any_of(omitted, is_inside)) {
    mkdir(copy.c_str(), 0);
    std::ignore = chown(copy.c_str(), file.st_uid, file.st_gid);  // only root can do this
    return chmod(copy.c_str(), file.st_mode) == 0 && show_entries(root, path, omitted);
  }

  if (!bind(path, copy)) return true;
  return path == "/proc" || make_read_only(copy);  // processes write their own settings to /proc
}

// `folder` has no slash at its end, so it is empty for the node's root.
bool show_entries(const std::string& root, const std::string& folder,
                  const std::vector<std::string>& omitted) {
  DIR* entries = opendir((folder + "/").c_str());
  if (entries == nullptr) return true;
  bool shown = true;
  while (const dirent* entry = readdir(entries)) {
    const std::string name = entry->d_name;
    if (shown && name != "." && name != "..") shown = show(root, folder + "/" + name, omitted);
  }
  closedir(entries);
  return shown;
}

}  // namespace

bool enter_root_fs(const RootFsSpec& spec, std::string& error) {
  const auto failed = [&](const std::string& step) {
    error = with_errno("cannot make the container's file system: " + step);
    return false;
  };
  const std::string& root = spec.folder;

  // The node must not see the mounts that follow.
  if (mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0) return failed("own mounts");
  make_folders(root);
  if (mount("shoal", root.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, root_options) != 0)
    return failed("tmpfs");
  if (!show_entries(root, "", paths_to_omit(spec))) return failed("files of the node");
  for (const char* folder : scratch_folders)
    if (!make_folders(root + folder) || chmod((root + folder).c_str(), 01777) != 0)
      return failed(folder);

  for (const runtime::Mount& each : spec.mounts) {
    const std::string point = root + resolved(each.container_path);
    if (!bind(each.host_path, point)) return failed("mount " + each.container_path);
    if (each.read_only && !make_read_only(point)) return failed("read-only " + each.container_path);
  }
  make_folders(root + resolved(spec.working_dir));

  // pivot_root leaves the old root mounted on top of the new one.
  if (chdir(root.c_str()) != 0 || syscall(SYS_pivot_root, ".", ".") != 0)
    return failed("pivot_root");
  if (umount2(".", MNT_DETACH) != 0 || chdir("/") != 0) return failed("old root");
  return true;
}

}  // namespace shoal::shim
