// The steps of a backup and of a restore. Each snapshot contains the folder `data`, or its archive.
// The job works in Order::work, where it mounts the files to save as `data`, and the staging folder
// of a restore as `target`. volume_rules/ makes the decisions.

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
constexpr size_t searched_snapshots_max = 64;       // of images; only the schedule adds them

// restic runs as root, while a pod can replace any folder by a link, and a worker can forge a
// snapshot. So restic sees the files through a mount on which the kernel follows no links and
// opens no devices. Only this thread and its children have that mount.
Status mount_confined(const std::string& folder, const std::string& target,
                      unsigned long extra_flags = 0) {
  constexpr unsigned long confined = MS_NOSYMFOLLOW | MS_NODEV | MS_NOSUID | MS_NOEXEC;
  const unsigned long flags = MS_REMOUNT | MS_BIND | confined | extra_flags;
  const std::string failure = "cannot mount " + folder;

  mkdir(target.c_str(), 0700);
  if (mount(folder.c_str(), target.c_str(), nullptr, MS_BIND, nullptr) != 0)
    return file_status(failure);
  if (mount(nullptr, target.c_str(), nullptr, flags, nullptr) != 0) return file_status(failure);

  // An older kernel ignores the flag.
  struct statvfs mounted{};
  if (statvfs(target.c_str(), &mounted) != 0) return file_status(failure);
  if (mounted.f_flag & follows_no_links) return {};
  return {Code::internal, "backups of volumes need Linux 5.10 or later"};
}

bool path_exists(const std::string& path) {
  return access(path.c_str(), F_OK) == 0;
}

uint64_t free_bytes_at(const std::string& folder) {
  std::error_code ignored;
  return std::filesystem::space(folder, ignored).available;
}

Result<VolumeSnapshots> snapshots_in(const Order& order, Restic& restic) {
  SHOAL_ASSIGN(const bool exists, restic.repository_exists());
  if (!exists) return VolumeSnapshots();

  SHOAL_ASSIGN(const auto output, restic.run({"snapshots", "--json"}));
  SHOAL_ASSIGN(auto snapshots, parse_snapshots(output));
  return in_recorded_order(std::move(snapshots), order);
}

Result<int64_t> bytes_in(Restic& restic, const std::string& snapshot) {
  SHOAL_ASSIGN(const auto stats, restic.run({"stats", "--json", snapshot}));
  return json::integer_at(json::parse_or_null(stats), "total_size");
}

// ---- Backups

Result<std::string> choose_group(const Order& order, Restic& restic) {
  struct statx facts{};
  if (statx(AT_FDCWD, "data", 0, STATX_INO | STATX_BTIME, &facts) != 0) return file_status("data");
  const std::string folder = fmt::format("folder-{}-{}", facts.stx_ino, facts.stx_btime.tv_sec);

  std::error_code ignored;
  if (!std::filesystem::is_empty("data", ignored)) return folder;
  SHOAL_ASSIGN(const auto earlier, snapshots_in(order, restic));
  return group_of_empty_folder(folder, earlier);
}

// Returns a time such as "2026-01-02 03:04:05".
std::string restic_time(int64_t unix_s) {
  std::string text = api::Time::from_unix_s(unix_s).to_string();
  std::ranges::replace(text, 'T', ' ');
  std::erase(text, 'Z');
  return text;
}

// The snapshot gets the time of the broker, not that of this node.
Result<ProgramRun> run_backup(const Order& order, Restic& restic, const FolderSurvey& survey) {
  SHOAL_ASSIGN(const auto group, choose_group(order, restic));
  std::vector<std::string> words{"backup",
                                 "--quiet=false",
                                 "--cleanup-cache",
                                 "--host=" + group,
                                 "--time=" + restic_time(order.ticket.began_s),
                                 fmt::format("--tag={}{}", attempt_tag, order.ticket.attempt)};

  if (is_for_images(order.ticket))
    words.push_back("--exclude=*.part");
  else if (needs_archive(survey.hole_bytes, survey.used_bytes, free_bytes_at("data")))
    return save_archive(restic, words);
  words.push_back("data");
  return restic.attempt(words);
}

// The result has the beginning of the new snapshot's id, and whether files have changed.
Result<OrderResult> take_snapshot(const Order& order, Restic& restic) {
  std::optional<CephSnapshot> frozen;
  if (order.is_replicated) {
    SHOAL_ASSIGN(frozen, CephSnapshot::take(order));
  }
  SHOAL_TRY(mount_confined(frozen ? frozen->folder() : order.folder, "data", MS_RDONLY));

  const FolderSurvey before = survey_folder("data");
  const auto run = run_backup(order, restic, before);
  const Status released = frozen ? frozen->release() : Status();
  if (!run.ok()) return released.ok() ? run.status() : released;

  const SnapshotVerdict verdict = judge_backup(order, *run, released);
  if (verdict.must_forget) {
    SHOAL_CHECK(!verdict.id.empty() && !verdict.status.ok(),
                "only the snapshot of a failed run is forgotten");
    SHOAL_TRY(restic.run({"forget", verdict.id}));
  }
  SHOAL_TRY(verdict.status);

  // Neither a snapshot of Ceph nor the blob of an image can change.
  OrderResult result{.id = verdict.id};
  if (!frozen && !is_for_images(order.ticket))
    result.changed = !before.fingerprint || before.fingerprint != survey_folder("data").fingerprint;
  return result;
}

Status check_repository(const Order& order, Restic& restic) {
  if (order.read_part == 0) return restic.run({"check", "--with-cache"}).status();
  const std::string part = fmt::format("--read-data-subset={}/{}", order.read_part, check_parts);
  return restic.run({"check", part}).status();
}

Status forget_expired(const RetentionPlan& plan, Restic& restic) {
  if (plan.expired_ids.empty()) return {};

  SHOAL_CHECK(std::ranges::count(plan.expired_ids, plan.new_id) == 0,
              "the snapshot that was just checked never expires");
  std::vector<std::string> words{"forget"};
  words.insert(words.end(), plan.expired_ids.begin(), plan.expired_ids.end());
  return restic.run(words).status();
}

// Old snapshots are deleted only after the check has found all parts of the new one.
Result<OrderResult> save_folder(const Order& order, Restic& restic) {
  SHOAL_CHECK(!order.ticket.restores, "a restore never changes the repository");
  if (!path_exists(order.folder))
    return Status(Code::not_found,
                  "the folder " + order.folder +
                      " does not exist; mount its disk, or run `shoal volume restore`");

  SHOAL_ASSIGN(const bool is_new, restic.create_repository());
  SHOAL_ASSIGN(OrderResult result, take_snapshot(order, restic));
  SHOAL_TRY(check_repository(order, restic));

  SHOAL_ASSIGN(const auto snapshots, snapshots_in(order, restic));
  SHOAL_ASSIGN(const RetentionPlan retention, plan_retention(snapshots, order, result.id));
  SHOAL_TRY(forget_expired(retention, restic));
  if (should_prune(order, is_new)) {
    SHOAL_CHECK(order.read_part != 0, "a prune follows only a check that has ignored the cache");
    SHOAL_TRY(restic.run({"prune"}));
  }

  result.id = retention.new_id;
  result.snapshots = retention.kept_times_s;
  SHOAL_ASSIGN(result.bytes, bytes_in(restic, result.id));
  return result;
}

// ---- Restores

// For a replicated volume.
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
  return mount_confined(staging, "target");
}

// Moves a restored file or folder to its place, when all of it is on the disk. The kernel refuses
// to replace anything, even if it has appeared after the decision to restore.
Status move_in(const std::string& from, const std::filesystem::path& to, int extra_open_flags = 0) {
  const Fd restored(open(from.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC | extra_open_flags));
  if (!restored || syncfs(restored.get()) != 0) return file_status(from);
  if (renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) != 0)
    return file_status(to);
  return sync_directory(to.parent_path());
}

Result<OrderResult> restore_folder(const Order& order, Restic& restic) {
  const bool folder_exists = path_exists(order.folder);
  if (const auto refusal = refuse_restore(order, folder_exists)) return *refusal;

  SHOAL_ASSIGN(const auto snapshots, snapshots_in(order, restic));
  SHOAL_ASSIGN(const auto chosen, choose_snapshot(snapshots, order.at_s));
  SHOAL_ASSIGN(const int64_t bytes, bytes_in(restic, chosen.id));
  const std::string parent = staging_parent(order);
  SHOAL_TRY(check_room_for_restore(order, bytes, int64_t(free_bytes_at(parent))));

  SHOAL_TRY(open_staging(order));
  if (chosen.is_archive)
    SHOAL_TRY(restore_archive(restic, chosen.id));
  else
    SHOAL_TRY(restic.run({"restore", "--target=target", chosen.id}));

  SHOAL_CHECK(!folder_exists, "a restore never replaces a folder");
  SHOAL_TRY(move_in(staging_folder(parent) + "/data", order.folder, O_DIRECTORY));
  return OrderResult{.snapshots = {chosen.time_s}, .bytes = bytes, .changed = chosen.changed};
}

// Restores those of the blobs that the snapshot has, and returns the others.
Result<std::vector<std::string>> restore_blobs_from(const Order& order, Restic& restic,
                                                    const VolumeSnapshot& snapshot,
                                                    const std::vector<std::string>& blobs) {
  std::vector<std::string> words{"restore", "--target=target", snapshot.id};
  for (const auto& blob : blobs) words.push_back("--include=/data/" + blob);
  SHOAL_TRY(restic.run(words));

  std::vector<std::string> missing;
  for (const auto& blob : blobs) {
    const std::filesystem::path place = order.folder + "/" + blob;
    std::error_code ignored;
    std::filesystem::create_directories(place.parent_path(), ignored);
    const Status moved = move_in(staging_folder(order.work) + "/data/" + blob, place);
    if (path_exists(place)) continue;  // the move may have failed because somebody has pushed it

    if (moved.code() != Code::not_found) SHOAL_TRY(moved);
    missing.push_back(blob);
  }
  return missing;
}

// The state of the cluster may be older than the newest snapshot, so older ones are searched too.
Result<OrderResult> restore_blobs(const Order& order, Restic& restic) {
  SHOAL_ASSIGN(auto snapshots, snapshots_in(order, restic));
  std::ranges::reverse(snapshots);
  if (snapshots.size() > searched_snapshots_max) snapshots.resize(searched_snapshots_max);

  SHOAL_TRY(open_staging(order));
  std::vector<std::string> missing = order.files;
  for (const VolumeSnapshot& snapshot : snapshots) {
    if (missing.empty()) break;
    SHOAL_ASSIGN(missing, restore_blobs_from(order, restic, snapshot, missing));
  }
  return OrderResult();
}

// ---- Orders

Result<OrderResult> attempt_order(const Order& order, const SignRequest& sign) {
  mkdir(order.work.c_str(), 0700);
  if (chdir(order.work.c_str()) != 0) return file_status(order.work);
  const char* failure = "cannot create a mount namespace";
  if (unshare(CLONE_NEWNS) != 0) return file_status(failure);
  if (mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0) return file_status(failure);

  SHOAL_ASSIGN(auto restic, Restic::open(order, sign));
  if (!order.ticket.restores) return save_folder(order, restic);
  return is_for_images(order.ticket) ? restore_blobs(order, restic) : restore_folder(order, restic);
}

bool is_mount_root(const Fd& folder) {
  struct statx facts{};
  if (statx(folder.get(), "", AT_EMPTY_PATH, 0, &facts) != 0) return false;
  return (facts.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

// Deletes what an unfinished restore has left in a replicated volume.
void reset_staging_in_volume(const Order& order, const Fd& root) {
  const std::string parent = staging_parent(order);
  SHOAL_CHECK(parent.ends_with("/.restic"), "a restore deletes only its own folder");
  std::error_code ignored;
  std::filesystem::remove_all(parent, ignored);
  mkdirat(root.get(), ".restic", 0700);
}

Status check_writable(const Fd& root) {
  const char* failure = "the node can no longer write to the volume";
  if (futimens(root.get(), nullptr) != 0) return file_status(failure);
  if (fsync(root.get()) != 0) return file_status(failure);
  return {};
}

// A node that is cut off does not know that it has lost a replicated volume, and may read it from
// its cache. But it cannot write to it. So a write to the volume precedes each change of the
// repository, which the volume's next writer may be using already.
Result<OrderResult> attempt_while_attached(const Order& order, const SignRequest& sign) {
  const Fd root(open(mount_point_of(order).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!root || !is_mount_root(root)) return Status(Code::not_found, "the volume is not mounted");
  if (order.ticket.restores) reset_staging_in_volume(order, root);
  SHOAL_TRY(check_writable(root));

  return attempt_order(order, [&](const FileRequest& request) -> Result<std::string> {
    if (request.method != "GET") SHOAL_TRY(check_writable(root));
    return sign(request);
  });
}

}  // namespace

OrderResult carry_out_order(const Order& order, const SignRequest& sign) {
  const auto result =
      order.is_replicated ? attempt_while_attached(order, sign) : attempt_order(order, sign);
  return result.ok() ? *result : OrderResult{.error = result.status().message()};
}

}  // namespace shoal::backup
