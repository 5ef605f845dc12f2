// Creates a data directory from a backup: first all checks, then all writes.
#include <fmt/format.h>

#include <filesystem>

#include "actors/cluster/recovery/backup_keys.hpp"
#include "actors/cluster/recovery/recovery.hpp"
#include "actors/cluster/recovery/stopped_disk.hpp"
#include "storage/engine/discarding/discarding_engine.hpp"
#include "storage/log/directory/version_file.hpp"

namespace shoal::cluster {
namespace {

namespace fs = std::filesystem;

// The state is written twice while it is imported.
constexpr uint64_t space_factor = 2;

bool is_there(const fs::path& path) {
  std::error_code error;
  return fs::exists(fs::symlink_status(path, error));
}

Status check_target(const std::string& data_dir, const std::string& cluster) {
  if (!is_there(data_dir)) return {};
  for (const char* part : {"/log", "/state"})
    if (is_there(data_dir + part))
      return {Code::conflict, data_dir + part +
                                  " already exists: stop shoald, move log/ and state/ away, then "
                                  "restore again"};
  std::error_code error;
  if (is_there(data_dir + "/identity") && !fs::is_directory(data_dir + "/identity", error))
    return {Code::conflict, data_dir + "/identity does not lead to a folder: remove it"};
  SHOAL_ASSIGN(const auto version, log::read_version(data_dir));
  if (version && version->cluster != cluster)
    return {Code::conflict, fmt::format("{} belongs to cluster {}, the backup to cluster {}: "
                                        "restore into an empty folder",
                                        data_dir, version->cluster, cluster)};
  // Keep the node's other files, because its pods may still run.
  if (version) return {};
  for (fs::directory_iterator at(data_dir, error), end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename();
    if (name != "identity" && name != "backups" && name != "lost+found" && name != staging_folder)
      return {Code::conflict, data_dir + " contains " + name + ": restore into an empty folder"};
  }
  return error ? Status(Code::conflict, data_dir + ": " + error.message()) : Status();
}

Result<store::Snapshot> load_state(const std::string& file, const archive::Summary& backup,
                                   store::Store& store) {
  store::StateStore nowhere(engine::make_discarding_engine());
  SHOAL_ASSIGN(auto content, archive::import_file(file, backup, nowhere));
  store.load(std::move(content));
  SHOAL_TRY(log::check_level(store.snapshot().feature_level(), {}));
  return store.snapshot();
}

struct Checked {
  FolderKeys keys;
  uint64_t unreadable_secrets = 0;
  uint32_t feature_level = 0;
  std::vector<PeerAddress> others = {};
};

Status without_keys(const archive::Summary& backup, const std::string& why) {
  return {Code::forbidden,
          fmt::format("{}. Without the right keys, the Secrets of the backup would be lost: pass "
                      "the recovery key {} with --recovery-key FILE",
                      why, recovery_key_id(backup))};
}

Status check_secrets(const RestoreRequest& request, const KeyCheck& check) {
  if (check.unreadable == 0 || !request.needs_all_secrets) return {};
  return {Code::invalid,
          fmt::format("the keys of the cluster do not decrypt {} of its Secrets, such as {}. "
                      "Delete these Secrets, and create them again",
                      check.unreadable, check.first_unreadable)};
}

// The keys in the folder are preferred if they suffice, because they may be newer: a key that was
// rotated after the backup then stays out of use.
Result<Checked> choose_keys(const RestoreRequest& request, const archive::Summary& backup,
                            const store::Snapshot& state) {
  const auto identity = request.data_dir + "/identity";
  std::optional<Secrets> sealed;
  if (request.recovery_key) {
    SHOAL_ASSIGN(sealed, open_keys(backup, *request.recovery_key));
  }
  const auto own = read_folder_keys(request.data_dir, state);
  std::string why = request.data_dir + " has no identity/";
  if (own.ok()) {
    if (!are_keys_of(own->secrets, backup))
      return Status(Code::conflict,
                    identity + " has the keys of another cluster: restore into an empty folder");
    SHOAL_ASSIGN(const auto check, check_keys(own->secrets, state));
    if (!check.outdated && check.unreadable == 0) return Checked{*own};
    if (!check.outdated && !sealed) SHOAL_TRY(check_secrets(request, check));
    why = identity + (check.outdated ? " is from before a key rotation"
                                     : fmt::format(" cannot decrypt {} Secrets", check.unreadable));
  } else if (is_there(identity)) {
    why = own.status().message();
    // Such files may be the only copy of another cluster's keys.
    const bool keyless = is_there(identity + "/ca.crt") && !is_there(identity + "/ca.key") &&
                         !is_there(identity + "/data.key");
    if (keyless) why = identity + " belongs to a witness or a worker, which has no keys";
    if (sealed && is_there(identity + "/cluster"))
      return Status(Code::conflict, why + "; move " + identity + " away, then restore again");
  }
  if (!sealed) return without_keys(backup, why);
  SHOAL_ASSIGN(const auto check, check_keys(*sealed, state));
  SHOAL_TRY(check_secrets(request, check));
  return Checked{{std::move(*sealed), own.ok() ? own->pin : KeyPin()}, check.unreadable};
}

Result<Checked> check_restore(const RestoreRequest& request, const archive::Summary& backup) {
  SHOAL_TRY(check_target(request.data_dir, backup.head.cluster));
  store::Store store;
  SHOAL_ASSIGN(const auto state, load_state(request.file, backup, store));
  SHOAL_ASSIGN(auto checked, choose_keys(request, backup, state));
  if (request.look_at) request.look_at(state);
  checked.feature_level = state.feature_level();
  for (const auto& [name, member] : members_of(state))
    if (member.pin != checked.keys.pin) checked.others.push_back(member.address());
  SHOAL_TRY(check_space(request.data_dir, space_factor * backup.bytes));
  return checked;
}

}  // namespace

Result<Restored> restore_snapshot(const RestoreRequest& request) {
  const auto& data_dir = request.data_dir;
  SHOAL_ASSIGN(const auto backup, archive::verify(request.file));
  SHOAL_ASSIGN(const auto checked, check_restore(request, backup));

  std::error_code error;
  fs::create_directories(data_dir, error);
  if (!error) fs::permissions(data_dir, fs::perms::owner_all, error);
  if (error) return Status(Code::internal, data_dir + ": " + error.message());
  SHOAL_ASSIGN(const auto lock, lock_directory(data_dir));
  SHOAL_TRY(check_target(data_dir, backup.head.cluster));  // another restore may have been faster
  const auto fill = [&](store::StateStore& state) {
    return archive::import_file(request.file, backup, state).status();
  };
  SHOAL_ASSIGN(const auto begun,
               stage_new_epoch(data_dir, fill, checked.keys.pin, request.member, request.now));
  SHOAL_TRY(save_cluster_secrets(data_dir + "/identity", checked.keys.secrets));
  SHOAL_TRY(log::write_version(data_dir,
                               {.cluster = backup.head.cluster, .level = checked.feature_level}));
  SHOAL_TRY(activate_new_epoch(data_dir, request.member));
  return Restored{backup, begun, checked.unreadable_secrets, checked.others};
}

}  // namespace shoal::cluster
