#include "node/agent/volumes/persistent_folder.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>

#include "schema/base/fd.hpp"

namespace shoal::agent {
namespace {

constexpr int folder_depth_max = 128;

struct Walk {
  gid_t group;
  bool skips_deep_files;
  const std::function<bool()>& is_cancelled;
};

bool belongs_to_group(const std::string& folder, gid_t group) {
  struct stat facts{};
  return stat(folder.c_str(), &facts) == 0 && facts.st_gid == group &&
         (facts.st_mode & 02770) == 02770;
}

bool needs_walk(const VolumePlan& plan) {
  if (!plan.group || plan.read_only || geteuid() != 0) return false;
  return plan.check_all_files || !belongs_to_group(plan.host_path, *plan.group);
}

// Other pods may replace files by links meanwhile, so each file is changed through its descriptor.
// A folder is changed after its content: if the walk is interrupted, the next attempt repeats it.
bool share_with_group(const std::string& path, const Walk& walk, int depth) {
  if (walk.is_cancelled && walk.is_cancelled()) {
    errno = ECANCELED;
    return false;
  }
  if (depth > folder_depth_max) {
    errno = ELOOP;
    return walk.skips_deep_files;
  }
  const Fd fd(open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  if (!fd) return errno == ENOENT;
  const std::string pinned = descriptor_path(fd.get());
  struct stat facts{};
  bool ok = fstat(fd.get(), &facts) == 0;
  const bool folder = S_ISDIR(facts.st_mode);
  if (folder) {
    std::error_code error;
    for (std::filesystem::directory_iterator at(pinned, error), end; ok && at != end;
         at.increment(error))
      ok = share_with_group(at->path(), walk, depth + 1);
    ok = ok && !error;
  }
  const mode_t needed = folder ? 02770 : 0660;
  const bool is_shared = facts.st_gid == walk.group && (facts.st_mode & needed) == needed;
  if (ok && !is_shared && (folder || S_ISREG(facts.st_mode)))
    ok = chown(pinned.c_str(), uid_t(-1), walk.group) == 0 &&
         chmod(pinned.c_str(), (facts.st_mode & 01777) | needed) == 0;
  return ok;
}

Status check_folder_exists(const std::string& path) {
  if (access(path.c_str(), F_OK) == 0 || errno != ENOENT) return {};
  if (path.find("/.replicated/") != path.npos)
    return {Code::unavailable, "the replicated volume is not mounted, or waits for a restore"};
  return {Code::unavailable, "the folder " + path +
                                 " does not exist: restore it, or create it to start with an "
                                 "empty volume"};
}

}  // namespace

Status check_persistent_folders(const std::vector<VolumePlan>& plans) {
  for (const auto& plan : plans)
    if (plan.kind == VolumePlan::Kind::persistent) SHOAL_TRY(check_folder_exists(plan.host_path));
  return {};
}

Status prepare_persistent_folder(const VolumePlan& plan,
                                 const std::function<bool()>& is_cancelled) {
  const auto& path = plan.host_path;
  auto failure = [&] { return Status(Code::unavailable, path + ": " + std::strerror(errno)); };
  if (plan.host_path_type == "DirectoryOrCreate" && access(path.c_str(), F_OK) != 0) {
    // Containers of any user can write to the volume. Its parent keeps out the users of the host.
    mkdir(std::filesystem::path(path).parent_path().c_str(), 0700);
    // A pod and the node may both create it.
    if ((mkdir(path.c_str(), 0777) != 0 && errno != EEXIST) || chmod(path.c_str(), 0777) != 0)
      return failure();
  }
  SHOAL_TRY(check_folder_exists(path));
  const std::string root = path + "/.";
  struct stat facts{};
  if (stat(root.c_str(), &facts) != 0) return failure();
  if (!needs_walk(plan)) return {};
  const Walk walk{*plan.group, belongs_to_group(root, *plan.group), is_cancelled};
  return share_with_group(root, walk, 0) ? Status() : failure();
}

std::vector<VolumePlan> split_off_group_changes(std::vector<VolumePlan>& plans) {
  std::vector<VolumePlan> changes;
  for (auto& plan : plans) {
    if (plan.kind != VolumePlan::Kind::persistent || !needs_walk(plan)) continue;
    changes.emplace_back(plan).host_path_type = "Directory";
    plan.group.reset();
  }
  return changes;
}

}  // namespace shoal::agent
