// Puts a new cluster epoch into a data directory.
#include <filesystem>

#include "actors/apiserver/tls/pem_file.hpp"
#include "actors/cluster/recovery/backup_keys.hpp"
#include "actors/cluster/recovery/stopped_disk.hpp"
#include "storage/engine/rocks/rocks_engine.hpp"
#include "storage/log/directory/version_file.hpp"

namespace shoal::cluster {
namespace {

namespace fs = std::filesystem;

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

Result<FolderKeys> read_folder_keys(const std::string& data_dir, const store::Snapshot& state) {
  const auto identity = data_dir + "/identity";
  SHOAL_ASSIGN(auto secrets, read_cluster_secrets(identity));
  std::error_code error;
  if (!fs::exists(identity + "/node.key", error)) return FolderKeys{std::move(secrets), {}};
  SHOAL_ASSIGN(const auto key, load_or_make_node_key(identity));
  SHOAL_ASSIGN(secrets, newest_secrets(std::move(secrets), key, state));
  return FolderKeys{std::move(secrets), key.pin};
}

Result<Recovered> stage_new_epoch(const std::string& data_dir,
                                  const std::function<Status(store::StateStore&)>& fill,
                                  const KeyPin& own, MemberId member, WallTime now) {
  const auto folder = data_dir + "/" + staging_folder;
  auto begun = build_epoch(folder, fill, own, member, now);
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
  SHOAL_TRY(tls::write_private_file(data_dir + "/identity/founder", std::to_string(member.value)));
  for (const char* part : {"/state", "/log"})
    if (!error) fs::rename(folder + part, data_dir + part, error);
  if (error) return {Code::internal, data_dir + ": " + error.message()};
  fs::remove(folder, error);
  return log::sync_directory(data_dir);
}

}  // namespace shoal::cluster
