// Puts a new cluster epoch into a data directory.
#include <dirent.h>
#include <fmt/format.h>
#include <sys/file.h>

#include <cstring>
#include <filesystem>

#include "actors/cluster/identity/note_files.hpp"
#include "actors/cluster/recovery/backup_keys.hpp"
#include "actors/cluster/recovery/stopped_disk.hpp"
#include "schema/base/files.hpp"
#include "storage/engine/rocks/rocks_engine.hpp"
#include "storage/log/directory/version_file.hpp"

namespace shoal::cluster {
namespace {

namespace fs = std::filesystem;

constexpr uint64_t empty_databases_bytes = 16u << 20;

Result<Recovered> build_epoch(const std::string& folder,
                              const std::function<Status(store::StateStore&)>& fill,
                              const KeyPin& own, MemberId member, WallTime now) {
  std::error_code error;
  fs::remove_all(folder, error);
  if (!error) fs::create_directory(folder, error);
  if (error) return Status(Code::internal, folder + ": " + error.message());
  {
    SHOAL_ASSIGN(auto empty, engine::open_rocks(folder + "/state", engine::Durability::state));
    store::StateStore state(std::move(empty));
    SHOAL_TRY(fill(state));
  }
  SHOAL_ASSIGN(auto state, engine::open_rocks(folder + "/state", engine::Durability::state));
  SHOAL_ASSIGN(auto log, engine::open_rocks(folder + "/log", engine::Durability::log));
  return begin_cluster_epoch(std::move(state), std::move(log), own, member, now);
}

}  // namespace

Status check_space(const std::string& data_dir, uint64_t bytes) {
  std::error_code error;
  auto existing = fs::absolute(data_dir, error);
  while (existing.has_relative_path() && !fs::exists(existing, error))
    existing = existing.parent_path();
  const uint64_t available = fs::space(existing, error).available;
  if (error) return {Code::internal, existing.string() + ": " + error.message()};
  const uint64_t needed = bytes + empty_databases_bytes;
  if (available >= needed) return {};
  return {Code::too_many_requests,
          fmt::format("the disk of {} has {} MiB free, but {} MiB are needed: free some space, or "
                      "use a directory on a larger disk",
                      data_dir, available >> 20, (needed >> 20) + 1)};
}

Result<std::shared_ptr<void>> lock_directory(const std::string& data_dir) {
  DIR* opened = ::opendir(data_dir.c_str());
  if (!opened) return Status(Code::not_found, data_dir + ": " + std::strerror(errno));
  std::shared_ptr<void> lock(opened, [](DIR* directory) { ::closedir(directory); });
  // Some network file systems have no such locks.
  if (::flock(::dirfd(opened), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
    return Status(Code::conflict, "another restore or recovery is writing to " + data_dir);
  return lock;
}

Result<FolderKeys> read_folder_keys(const std::string& data_dir, const store::Snapshot& state) {
  const auto identity = data_dir + "/identity";
  SHOAL_ASSIGN(auto secrets, read_cluster_secrets(identity));
  std::error_code error;
  if (!fs::exists(identity + "/node.key", error)) return FolderKeys{std::move(secrets), {}};
  SHOAL_ASSIGN(const auto key, link::load_or_make_node_key(identity));
  SHOAL_ASSIGN(secrets, newest_secrets(std::move(secrets), key, state));
  return FolderKeys{std::move(secrets), key.pin};
}

Result<Recovered> stage_new_epoch(const std::string& data_dir,
                                  const std::function<Status(store::StateStore&)>& fill,
                                  const KeyPin& own, MemberId member, WallTime now) {
  const auto folder = data_dir + "/" + staging_folder;
  auto begun = build_epoch(folder, fill, own, member, now);
  if (begun.ok() && begun->was_encrypted)
    if (const auto noted = write_private_file(encryption_note_of(data_dir), ""); !noted.ok())
      begun = noted;
  std::error_code ignored;
  if (!begun.ok()) fs::remove_all(folder, ignored);
  return begun;
}

// The log is moved last, because a node with a state but without a log does not start a cluster.
Status activate_new_epoch(const std::string& data_dir, MemberId member) {
  const auto folder = data_dir + "/" + staging_folder;
  std::error_code error;
  for (const char* outdated : {"/identity/members", "/join-token", "/rebuild", "/apply.page"})
    if (!error) fs::remove(data_dir + outdated, error);
  if (error) return {Code::internal, data_dir + ": " + error.message()};
  SHOAL_TRY(write_private_file(data_dir + "/identity/founder", std::to_string(member.value)));
  for (const char* part : {"/state", "/log"})
    if (!error) fs::rename(folder + part, data_dir + part, error);
  if (error) return {Code::internal, data_dir + ": " + error.message()};
  fs::remove(folder, error);
  return sync_directory(data_dir);
}

}  // namespace shoal::cluster
