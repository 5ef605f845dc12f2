#include "node/agent/volumes/mounts.hpp"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "node/runtime/shim/host/files.hpp"
#include "schema/base/fd.hpp"

namespace shoal::agent {
namespace {

Fd open_beneath(const Fd& folder, const std::string& path, uint64_t links = RESOLVE_NO_MAGICLINKS) {
  open_how how{.flags = O_PATH | O_CLOEXEC, .resolve = RESOLVE_BENEATH | links};
  return Fd(int(syscall(SYS_openat2, folder.get(), path.c_str(), &how, sizeof how)));
}

// Missing folders get the mode of the volume. Only a link is resolved from the root of the volume
// again, and the kernel follows at most 40 in one path.
Fd open_sub_path(const runtime::Mount& mount) {
  const auto root = mount.host_path.substr(0, mount.host_path.size() - mount.sub_path.size());
  const Fd volume(open(root.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  struct stat facts{};
  if (!volume || fstat(volume.get(), &facts) != 0) return {};
  std::filesystem::path walked = ".";
  Fd at = open_beneath(volume, walked);
  for (const auto& part : std::filesystem::path(mount.sub_path).relative_path()) {
    const bool created = mkdirat(at.get(), part.c_str(), 0700) == 0;
    walked /= part;
    at = open_beneath(at, part, RESOLVE_NO_SYMLINKS);
    if (!at) at = open_beneath(volume, walked);
    if (!at || (created && chmod(descriptor_path(at.get()).c_str(), facts.st_mode & 07777) != 0))
      return {};
  }
  return at;
}

bool pin_at(const Fd& source, const std::string& target) {
  umount2(target.c_str(), MNT_DETACH);  // of the container's previous attempt
  std::remove(target.c_str());
  struct stat facts{};
  if (fstat(source.get(), &facts) != 0) return false;
  const int failed = S_ISDIR(facts.st_mode) ? mkdir(target.c_str(), 0700)
                                            : mknod(target.c_str(), S_IFREG | 0600, 0);
  return !failed && mount(descriptor_path(source.get()).c_str(), target.c_str(), nullptr, MS_BIND,
                          nullptr) == 0;
}

// The kernel writes white space and backslashes in paths as three octal digits.
std::string unescaped_path(std::string path) {
  for (size_t at = path.find('\\'); at != path.npos; at = path.find('\\', at + 1))
    path.replace(at, 4, 1, char(std::strtol(path.substr(at + 1, 3).c_str(), nullptr, 8)));
  return path;
}

std::optional<std::vector<std::string>> mounts_below(const std::string& folder) {
  std::vector<std::string> found;
  std::ifstream in("/proc/self/mounts");
  for (std::string source, path, rest; in >> source >> path && std::getline(in, rest);)
    if (path = unescaped_path(path); (path + "/").starts_with(folder + "/")) found.push_back(path);
  return in.eof() ? std::optional(found) : std::nullopt;
}

Status mount_tmpfs(const VolumePlan& plan, const std::string& path) {
  struct stat own{}, parent{};
  if (!shim::make_folders(path) || stat(path.c_str(), &own) != 0 ||
      stat((path + "/..").c_str(), &parent) != 0)
    return {Code::unavailable, shim::with_errno(path)};
  if (own.st_dev != parent.st_dev) return {};
  std::string options = plan.group ? "mode=3777,gid=" + std::to_string(*plan.group) : "mode=1777";
  if (plan.size_limit_bytes > 0) options += ",size=" + std::to_string(plan.size_limit_bytes);
  if (mount("tmpfs", path.c_str(), "tmpfs", MS_NODEV | MS_NOSUID, options.c_str()) == 0) return {};
  return {Code::unavailable,
          shim::with_errno("volume \"" + plan.name + "\": cannot mount a tmpfs")};
}

}  // namespace

Status mount_memory_volumes(const std::vector<VolumePlan>& plans, const std::string& pod_dir) {
  for (const VolumePlan& plan : plans)
    if (plan.in_memory || plan.secret) SHOAL_TRY(mount_tmpfs(plan, volume_path(plan, pod_dir)));
  return {};
}

Status mount_aliases(const std::vector<VolumePlan>& plans, const std::string& pod_dir) {
  for (const VolumePlan& plan : plans) {
    if (plan.alias.empty()) continue;
    const std::string target = pod_dir + "/" + local_volumes + "/" + plan.alias;
    if (std::error_code missing; std::filesystem::equivalent(plan.host_path, target, missing))
      continue;
    const Fd source(open(plan.host_path.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
    // If the mount were shared, unmounting it would also remove the mounts inside the volume.
    if (!source || !shim::make_folders(target, 0750) || !pin_at(source, target) ||
        mount(nullptr, target.c_str(), nullptr, MS_PRIVATE, nullptr) != 0)
      return {Code::unavailable,
              shim::with_errno("volume \"" + plan.name + "\": cannot mount it at " + target)};
  }
  return {};
}

bool is_mount_point(const std::string& path) {
  const std::filesystem::path given = path;
  std::error_code error;
  const std::string real =
      std::filesystem::canonical(given.parent_path(), error) / given.filename();
  const auto mounts = mounts_below(real);
  return !error && mounts && std::ranges::count(*mounts, real) > 0;
}

Status prepare_sub_paths(runtime::ContainerSpec& spec, const std::string& pod_dir, bool pin) {
  for (size_t i = 0; i < spec.mounts.size(); ++i) {
    runtime::Mount& mount = spec.mounts[i];
    if (mount.sub_path.empty() || !mount.image.empty()) continue;
    const std::string folder =
        pod_dir + "/" + pinned_sub_paths + "/" + mount.volume + "/" + spec.name;
    const std::string target = folder + "/" + std::to_string(i);
    const Fd source = open_sub_path(mount);
    if (!source || (pin && !(shim::make_folders(folder, 0700) && pin_at(source, target)))) {
      const std::string why = errno == EXDEV ? "it leads out of the volume" : std::strerror(errno);
      return {Code::invalid, "failed to prepare subPath for volumeMount \"" + mount.container_path +
                                 "\" of container \"" + spec.name + "\": " + why};
    }
    if (pin) {
      mount.host_path = target;
      mount.sub_path.clear();
    }
  }
  return {};
}

std::set<std::string> remote_volumes_with_sub_paths(const runtime::ContainerSpec& spec,
                                                    const std::vector<VolumePlan>& plans) {
  std::set<std::string> paths;
  for (const VolumePlan& plan : plans) {
    if (!plan.remote) continue;
    for (const runtime::Mount& mount : spec.mounts)
      if (mount.volume == plan.name && !mount.sub_path.empty()) paths.insert(plan.host_path);
  }
  return paths;
}

bool unmount_below(const std::string& folder) {
  std::error_code error;
  const std::string real = std::filesystem::canonical(folder, error);
  if (error) return error == std::errc::no_such_file_or_directory;
  auto mounts = mounts_below(real);
  if (mounts && !mounts->empty()) {
    for (auto path = mounts->rbegin(); path != mounts->rend(); ++path)
      umount2(path->c_str(), MNT_DETACH | UMOUNT_NOFOLLOW);
    mounts = mounts_below(real);
  }
  return mounts && mounts->empty();
}

}  // namespace shoal::agent
