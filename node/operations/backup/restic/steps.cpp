// The steps of a backup and of a restore. Each snapshot contains the folder `data`, or its archive.

#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <filesystem>

#include "node/operations/backup/restic/folder_tools.hpp"
#include "node/operations/backup/volume_rules/snapshots.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::backup {
namespace {

constexpr unsigned long follows_no_links = 0x2000;  // ST_NOSYMFOLLOW, which glibc 2.36 lacks
constexpr int exit_incomplete = 3;
constexpr size_t searched_snapshots_max = 64;  // of images; only the schedule adds them

// restic runs as root, while a pod can replace any folder by a link, and a worker can forge a
// snapshot. So restic sees the files through a mount on which the kernel follows no links and
// opens no devices. Only this thread and its children have that mount.
Status mount_confined(const std::string& folder, const std::string& target, unsigned long flags) {
  mkdir(target.c_str(), 0700);
  flags |= MS_REMOUNT | MS_BIND | MS_NOSYMFOLLOW | MS_NODEV | MS_NOSUID | MS_NOEXEC;
  struct statvfs mounted{};
  if (mount(folder.c_str(), target.c_str(), nullptr, MS_BIND, nullptr) != 0 ||
      mount(nullptr, target.c_str(), nullptr, flags, nullptr) != 0 ||
      statvfs(target.c_str(), &mounted) != 0)
    return file_status("cannot mount " + folder);
  if (mounted.f_flag & follows_no_links) return {};
  return {Code::internal, "backups of volumes need Linux 5.10 or later"};
}

Result<VolumeSnapshots> snapshots_in(const Order& order, Restic& restic) {
  SHOAL_ASSIGN(const bool exists, restic.repository_exists());
  if (!exists) return VolumeSnapshots();
  SHOAL_ASSIGN(const auto output, restic.run({"snapshots", "--json"}));
  SHOAL_ASSIGN(auto snapshots, parse_snapshots(output));
  return in_recorded_order(std::move(snapshots), order);
}

Result<std::string> choose_group(const Order& order, Restic& restic) {
  struct statx facts{};
  if (statx(AT_FDCWD, "data", 0, STATX_INO | STATX_BTIME, &facts) != 0) return file_status("data");
  std::error_code error;
  const bool is_empty = std::filesystem::is_empty("data", error);
  SHOAL_ASSIGN(const auto earlier, is_empty ? snapshots_in(order, restic) : VolumeSnapshots());
  return group_of(fmt::format("folder-{}-{}", facts.stx_ino, facts.stx_btime.tv_sec), is_empty,
                  earlier);
}

Result<int64_t> bytes_in(Restic& restic, const std::string& snapshot) {
  SHOAL_ASSIGN(const auto stats, restic.run({"stats", "--json", snapshot}));
  return json::integer_at(json::parse_or_null(stats), "total_size");
}

// The snapshot gets the time of the broker, not that of this node.
Result<ResticRun> run_backup(const Order& order, Restic& restic, const FolderSurvey& survey) {
  SHOAL_ASSIGN(const auto group, choose_group(order, restic));
  const std::string time = api::Time::from_unix_s(order.ticket.began_s).to_string();
  std::vector<std::string> words{
      "backup",
      "--quiet=false",
      "--cleanup-cache",
      "--host=" + group,
      fmt::format("--time={} {}", time.substr(0, 10), time.substr(11, 8)),
      fmt::format("--tag={}{}", attempt_tag, order.ticket.attempt)};
  std::error_code error;
  const uint64_t free_bytes = std::filesystem::space("data", error).available;
  if (order.ticket.volume.empty())
    words.push_back("--exclude=*.part");
  else if (needs_archive(survey.hole_bytes, survey.used_bytes, free_bytes))
    return save_archive(restic, words);
  words.push_back("data");
  return restic.attempt(words);
}

// The result has the beginning of the new snapshot's id, and whether files have changed.
Result<OrderResult> take_snapshot(const Order& order, Restic& restic) {
  std::optional<CephSnapshot> instant;
  if (order.is_replicated) {
    SHOAL_ASSIGN(instant, CephSnapshot::take(order));
  }
  SHOAL_TRY(mount_confined(instant ? instant->folder() : order.folder, "data", MS_RDONLY));
  const FolderSurvey before = survey_folder("data");
  const auto run = run_backup(order, restic, before);
  Status status = instant ? instant->release() : Status();
  if (!run.ok()) return status.ok() ? run.status() : status;
  OrderResult result{.id = saved_snapshot(run->output)};
  const bool is_complete = run->exit_code == 0 || (!instant && run->exit_code == exit_incomplete &&
                                                   only_vanished_files(run->errors));
  if (status.ok() && (result.id.empty() || !is_complete))
    status = failure_of("restic backup", *run);
  // A restored cluster could choose the incomplete snapshot.
  if (!status.ok() && !result.id.empty()) SHOAL_TRY(restic.run({"forget", result.id}));
  SHOAL_TRY(status);
  if (!instant && !order.ticket.volume.empty())
    result.changed = !before.fingerprint || before.fingerprint != survey_folder("data").fingerprint;
  return result;
}

// Completes the id in the result, and lists the earlier snapshots that stay.
Status apply_retention(const Order& order, Restic& restic, OrderResult& result) {
  SHOAL_ASSIGN(auto snapshots, snapshots_in(order, restic));
  const auto found = std::ranges::find_if(
      snapshots, [&](const VolumeSnapshot& each) { return each.id.starts_with(result.id); });
  if (found == snapshots.end())
    return {Code::internal, "the bucket has not kept the new backup; check its server"};
  const VolumeSnapshot newest = *found;
  snapshots.erase(found);
  result.id = newest.id;
  auto expired = expired_snapshots(snapshots, order, newest.group);
  for (const auto& each : snapshots)
    if (!std::ranges::count(expired, each.id)) result.snapshots.push_back(each.time_s);
  if (expired.empty()) return {};
  expired.insert(expired.begin(), "forget");
  return restic.run(expired).status();
}

// Old snapshots are deleted only after the check has found all parts of the new one.
Result<OrderResult> save_folder(const Order& order, Restic& restic) {
  if (access(order.folder.c_str(), F_OK) != 0)
    return Status(Code::not_found,
                  "the folder " + order.folder +
                      " does not exist; mount its disk, or run `shoal volume restore`");
  SHOAL_ASSIGN(const bool exists, restic.repository_exists());
  if (!exists) SHOAL_TRY(restic.create_repository());
  SHOAL_ASSIGN(auto result, take_snapshot(order, restic));
  const auto subset = fmt::format("--read-data-subset={}/{}", order.read_part, check_parts);
  SHOAL_TRY(restic.run({"check", order.read_part ? subset : "--with-cache"}));
  SHOAL_TRY(apply_retention(order, restic, result));
  if (order.read_part && exists) SHOAL_TRY(restic.run({"prune"}));
  SHOAL_ASSIGN(result.bytes, bytes_in(restic, result.id));
  return result;
}

std::string mount_point_of(const Order& order) {
  return std::filesystem::path(order.folder).parent_path();
}

// A rename cannot leave its file system.
std::string staging_parent(const Order& order) {
  return order.is_replicated ? mount_point_of(order) + "/.restic" : order.work;
}

// The folder must be new, or its files would mix with the restored ones.
Status open_staging(const Order& order) {
  const std::string staging = staging_folder(staging_parent(order));
  if (mkdir(staging.c_str(), 0700) != 0) return file_status(staging);
  return mount_confined(staging, "target", 0);
}

// Moves a restored file or folder to its place, when all of it is on the disk. Replaces nothing.
Status move_in(const std::string& from, const std::filesystem::path& to, int open_flags) {
  const Fd restored(open(from.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC | open_flags));
  if (!restored || syncfs(restored.get()) != 0) return file_status(from);
  if (renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) != 0)
    return file_status(to);
  return sync_directory(to.parent_path());
}

Result<OrderResult> restore_folder(const Order& order, Restic& restic) {
  if (access(order.folder.c_str(), F_OK) == 0)
    return OrderResult{.error = "the folder " + order.folder + " exists", .folder_exists = true};
  SHOAL_ASSIGN(const auto snapshots, snapshots_in(order, restic));
  SHOAL_ASSIGN(const auto chosen, choose_snapshot(snapshots, order.at_s));
  SHOAL_ASSIGN(const int64_t bytes, bytes_in(restic, chosen.id));
  std::error_code error;
  if (bytes >
      int64_t(std::filesystem::space(staging_parent(order), error).available) - order.free_min)
    return Status(
        Code::too_large,
        order.is_replicated
            ? fmt::format("the volume is too small: the files need {} MiB; restore them to a new "
                          "claim with a larger --size",
                          bytes >> 20)
            : fmt::format(
                  "the node's disk is too full: the files need {} MiB, and {} MiB must stay free",
                  bytes >> 20, order.free_min >> 20));
  SHOAL_TRY(open_staging(order));
  SHOAL_TRY(chosen.is_archive ? restore_archive(restic, chosen.id)
                              : restic.run({"restore", "--target=target", chosen.id}).status());
  SHOAL_TRY(move_in(staging_folder(staging_parent(order)) + "/data", order.folder, O_DIRECTORY));
  return OrderResult{.snapshots = {chosen.time_s}, .bytes = bytes, .changed = chosen.changed};
}

// The state of the cluster may be older than the newest snapshot, so older ones are searched too.
Result<OrderResult> restore_blobs(const Order& order, Restic& restic) {
  SHOAL_ASSIGN(const auto snapshots, snapshots_in(order, restic));
  SHOAL_TRY(open_staging(order));
  auto missing = order.files;
  for (size_t age = 0; age < std::min(snapshots.size(), searched_snapshots_max) && !missing.empty();
       ++age) {
    std::vector<std::string> words{"restore", "--target=target", snapshots.rbegin()[age].id};
    for (const auto& file : missing) words.push_back("--include=/data/" + file);
    SHOAL_TRY(restic.run(words));
    for (const auto& file : std::exchange(missing, {})) {
      const std::filesystem::path place = order.folder + "/" + file;
      std::error_code error;
      std::filesystem::create_directories(place.parent_path(), error);
      const Status moved = move_in(staging_folder(order.work) + "/data/" + file, place, 0);
      if (std::filesystem::exists(place, error)) continue;
      if (moved.code() != Code::not_found) SHOAL_TRY(moved);
      missing.push_back(file);
    }
  }
  return OrderResult();
}

Result<OrderResult> attempt_order(const Order& order, const AskNode& ask) {
  mkdir(order.work.c_str(), 0700);
  if (chdir(order.work.c_str()) != 0) return file_status(order.work);
  if (unshare(CLONE_NEWNS) != 0 || mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0)
    return file_status("cannot create a mount namespace");
  SHOAL_ASSIGN(auto restic, Restic::open(order, ask));
  if (!order.ticket.restores) return save_folder(order, restic);
  return order.ticket.volume.empty() ? restore_blobs(order, restic) : restore_folder(order, restic);
}

// A node that is cut off does not know that it has lost a replicated volume, and may read it from
// its cache. But it cannot write to it. So a write to the volume precedes each change of the
// repository, which the volume's next writer may be using already.
Result<OrderResult> attempt_while_attached(const Order& order, const AskNode& ask) {
  const Fd root(open(mount_point_of(order).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  struct statx facts{};
  if (!root || statx(root.get(), "", AT_EMPTY_PATH, 0, &facts) != 0 ||
      !(facts.stx_attributes & STATX_ATTR_MOUNT_ROOT))
    return Status(Code::not_found, "the volume is not mounted");
  if (order.ticket.restores) {
    std::error_code error;
    std::filesystem::remove_all(staging_parent(order), error);
    mkdirat(root.get(), ".restic", 0700);
  }
  const auto check_writer = [&]() -> Status {
    if (futimens(root.get(), nullptr) == 0 && fsync(root.get()) == 0) return {};
    return file_status("the node can no longer write to the volume");
  };
  SHOAL_TRY(check_writer());
  return attempt_order(order, [&](const json::Value& question) -> Result<std::string> {
    if (json::text_at(question, "method", "GET") != "GET") SHOAL_TRY(check_writer());
    return ask(question);
  });
}

}  // namespace

OrderResult carry_out_order(const Order& order, const AskNode& ask) {
  const auto result =
      order.is_replicated ? attempt_while_attached(order, ask) : attempt_order(order, ask);
  return result.ok() ? *result : OrderResult{result.status().message()};
}

}  // namespace shoal::backup
