// `shoal snapshot` saves the replicated state to a file, or restores it.

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "actors/cluster/recovery/backup_keys.hpp"
#include "actors/cluster/recovery/encrypted_backup.hpp"
#include "actors/cluster/recovery/recovery.hpp"
#include "schema/base/files.hpp"
#include "schema/base/random.hpp"
#include "schema/base/time.hpp"
#include "schema/model/api/time.hpp"
#include "storage/archive/archive.hpp"
#include "tools/cli/backup_commands.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/machines/local/record.hpp"
#include "tools/operations/push/lost_images.hpp"

namespace shoal::cli {
namespace {

std::string time_of(const archive::Summary& backup) {
  return api::Time::from_unix_ns(to_unix_ns(backup.head.taken)).to_string();
}

// The state of the first cluster epoch contains no number.
uint64_t epoch_of(const archive::Summary& backup) {
  return std::max<uint64_t>(backup.cluster_epoch.value, 1);
}

std::string summary_text(const archive::Summary& of) {
  return fmt::format(
      "cluster      {}\n"
      "saved        {}\n"
      "epoch        {}\n"
      "index        {}\n"
      "revision     {}\n"
      "objects      {} ({} versions)\n"
      "records      {}\n"
      "bytes        {}\n"
      "state hash   {:016x}\n"
      "recovery key {}\n",
      of.head.cluster, time_of(of), epoch_of(of), of.head.state.applied.value, of.revision.value,
      of.objects, of.versions, of.records, of.bytes, of.state_hash, cluster::recovery_key_id(of));
}

std::string summary_json(const archive::Summary& of) {
  return fmt::format(
      R"({{"cluster":{},"saved":"{}","epoch":{},"index":{},"revision":{},"objects":{},)"
      R"("versions":{},"records":{},"bytes":{},"state_hash":"{:016x}","recovery_key":"{}"}})",
      local::json_quoted(of.head.cluster), time_of(of), epoch_of(of), of.head.state.applied.value,
      of.revision.value, of.objects, of.versions, of.records, of.bytes, of.state_hash,
      cluster::recovery_key_id(of));
}

void show(const Arguments& arguments, const archive::Summary& summary) {
  print(arguments.json() ? summary_json(summary) + "\n" : summary_text(summary));
}

Result<std::optional<tls::PrivateKey>> given_key(const Arguments& arguments) {
  if (!arguments.has("recovery-key")) return std::optional<tls::PrivateKey>();
  SHOAL_ASSIGN(auto key, cluster::read_recovery_key(arguments.get("recovery-key")));
  return std::optional(std::move(key));
}

Status run_new_key(const Arguments& arguments, const std::string& file) {
  const auto public_file = file + ".pub";
  std::error_code error;
  if (std::filesystem::exists(public_file, error))
    return {Code::conflict, public_file + " already exists"};
  SHOAL_ASSIGN(const auto key, cluster::make_recovery_key(file));
  SHOAL_TRY(write_private_file(public_file, key.public_key().to_pem()));
  const auto id = cluster::recovery_key_id(key.public_key());
  print(arguments.json()
            ? fmt::format("{{\"recovery_key\":\"{}\"}}\n", id)
            : fmt::format("Created the recovery key {}.\n"
                          "Keep {} away from the cluster and its backups: restore needs it.\n"
                          "To save backups, pass --recovery-key {}\n",
                          id, file, public_file));
  return {};
}

// Calls `use` with the file, or with a decrypted copy if it comes from a bucket.
Status with_plain_backup(const std::string& file, const std::optional<tls::PrivateKey>& key,
                         const std::function<Status(const std::string& plain)>& use) {
  if (!cluster::is_encrypted_backup(file)) return use(file);
  return with_temporary_file(file, [&](const std::string& plain) -> Status {
    SHOAL_TRY(cluster::decrypt_backup(file, key ? &*key : nullptr, plain));
    return use(plain);
  });
}

Status run_verify(const Arguments& arguments, const std::string& file) {
  SHOAL_ASSIGN(const auto key, given_key(arguments));
  return with_plain_backup(file, key, [&](const std::string& plain) -> Status {
    SHOAL_ASSIGN(const auto summary, archive::verify(plain));
    if (key) SHOAL_TRY(cluster::open_keys(summary, *key));
    show(arguments, summary);
    return {};
  });
}

// The restored node cannot stop the old nodes, because a rehearsal must not stop the real cluster.
void warn_about_old_nodes(const std::vector<PeerAddress>& nodes) {
  constexpr size_t named_max = 20;
  if (nodes.empty()) return;
  std::string names;
  for (size_t i = 0; i < std::min(nodes.size(), named_max); ++i)
    names += fmt::format("\n  {} at {}:{}", nodes[i].name, nodes[i].host, nodes[i].port);
  if (nodes.size() > named_max) names += fmt::format("\n  and {} more", nodes.size() - named_max);
  say("warning: old nodes that still run, or start again, can continue as a second cluster. Unless "
      "this is a rehearsal, stop shoald and its pods on these machines and on all that joined "
      "after the backup, and move their data directories away:" +
      names);
}

// Checks the command's arguments.
Status check_words(const Arguments& arguments) {
  const auto& words = arguments.words();
  if (words.size() != 2)
    return {Code::bad_request, "specify new-key, save, verify or restore, and a file"};
  if (words[0] == "new-key" || words[0] == "verify" || words[0] == "save") return {};
  if (words[0] != "restore")
    return {Code::bad_request,
            fmt::format("'{}' is not new-key, save, verify or restore", words[0])};
  return data_dir_of(arguments).status();
}

Result<archive::Summary> run_save(const Arguments& arguments, const cluster::BackupTarget& file) {
  const auto now = system_clock().wall();
  if (const auto data_dir = stopped_node(arguments)) {
    SHOAL_ASSIGN(auto summary, cluster::save_snapshot(*data_dir, now, file));
    say("warning: the node in " + *data_dir +
        " is stopped, so the backup may lack the newest writes");
    return summary;
  }
  SHOAL_ASSIGN(auto link, link_to_node(arguments));
  const auto current = cluster::save_live_snapshot(*link, now, file, cluster::Freshness::current);
  if (current.ok()) return current->summary;
  if (current.status().code() != Code::unavailable) return current.status();
  SHOAL_ASSIGN(const auto saved,
               cluster::save_live_snapshot(*link, now, file, cluster::Freshness::any));
  say("warning: the backup may be older than its time, because " + current.status().message());
  return saved.summary;
}

// Without --recovery-key, the key is in FILE.key. It is written first, so that no backup exists
// without its key. A file of another user is never used, because that user could open the backup.
Status save_with_key(const Arguments& arguments, const std::string& file) {
  const bool given = arguments.has("recovery-key");
  const auto key_file = given ? arguments.get("recovery-key") : file + ".key";
  struct stat facts{};
  const bool is_new =
      !given && (::lstat(key_file.c_str(), &facts) != 0 || facts.st_uid != ::geteuid());
  if (is_new) SHOAL_TRY(cluster::make_recovery_key(key_file));
  SHOAL_ASSIGN(const auto key, cluster::read_public_recovery_key(key_file));
  const auto summary = run_save(arguments, {file, key});
  if (!summary.ok()) {
    if (is_new) ::unlink(key_file.c_str());
    return summary.status();
  }
  show(arguments, *summary);
  if (!given)
    say(
        fmt::format("The recovery key of this backup is in {}. Move it to another place: restore "
                    "needs it, and whoever has both files controls the cluster. To use one key "
                    "for all backups, see `shoal snapshot --help`.",
                    key_file));
  return {};
}

Status act(const Arguments& arguments) {
  const auto& words = arguments.words();
  if (words[0] == "new-key") return run_new_key(arguments, words[1]);
  if (words[0] == "verify") return run_verify(arguments, words[1]);
  if (words[0] == "restore") return restore_backup_file(arguments, words[1]);
  return save_with_key(arguments, words[1]);
}

Status run_snapshot(const Arguments& arguments) {
  SHOAL_TRY(check_words(arguments));
  auto status = act(arguments);
  // bad_request means invalid usage here, but a damaged file is a different error.
  if (status.code() == Code::bad_request) return {Code::invalid, status.message()};
  return status;
}

}  // namespace

Status restore_backup_file(const Arguments& arguments, const std::string& file) {
  SHOAL_ASSIGN(const auto data_dir, data_dir_of(arguments));
  SHOAL_ASSIGN(const auto key, given_key(arguments));
  std::vector<std::string> images;
  const auto note_images = [&](const store::Snapshot& state) {
    images = push::all_images(objects::View(state, std::make_shared<objects::Cache>()));
  };
  cluster::Restored restored;
  SHOAL_TRY(with_plain_backup(file, key, [&](const std::string& plain) -> Status {
    SHOAL_ASSIGN(restored, cluster::restore_snapshot({plain, data_dir, key, MemberId{entropy()},
                                                      system_clock().wall(), note_images}));
    return {};
  }));
  show(arguments, restored.from);
  if (restored.unreadable_secrets > 0)
    say(fmt::format("warning: {} Secrets were already unreadable when the backup was saved",
                    restored.unreadable_secrets));
  if (!arguments.json())
    print(
        fmt::format("Restored into {} as epoch {}. Start shoald there, with any name and "
                    "address, for example with `shoal init`.\nAll other nodes join with an empty "
                    "data directory and a new "
                    "token.\nOn new machines, then run `shoal volume restore --all`.\n",
                    data_dir, restored.begun.epoch.value));
  if (!images.empty())
    say("New machines get these pushed images from the bucket, if it has them. Otherwise, push "
        "the same archives again; `shoal status` shows which are still missing:" +
        push::image_lines(images));
  warn_about_old_nodes(restored.ended);
  return {};
}

Command snapshot_command() {
  return {
      "snapshot",
      "(new-key | save | verify | restore) FILE [--recovery-key KEY] [--data-dir DIR] [-o json]",
      "Saves, verifies or restores a backup of the cluster",
      "A backup is one file with the replicated state and the keys of the cluster. The keys are\n"
      "sealed for a recovery key, which you keep in another place. Nodes also make backups by\n"
      "themselves; see `shoal backup --help`.\n\n"
      "new-key creates a recovery key in FILE, and its public half in FILE.pub.\n\n"
      "save writes a backup while the node keeps running, or from the disk of a stopped node. It\n"
      "needs only the public half. Without --recovery-key, it creates a key in FILE.key.\n\n"
      "verify reads the whole file, and reports its contents or the position of any damage. With\n"
      "--recovery-key, it also checks that this key opens it and that nobody has changed it.\n"
      "A file from a bucket is encrypted, and always needs the key.\n\n"
      "restore fills an empty data directory. It checks the file, the key and the free space\n"
      "first, and changes nothing if it refuses. The node becomes the only member of a new\n"
      "cluster epoch. A directory that still has identity/ of a node needs no recovery key.\n\n"
      "  shoal snapshot new-key recovery.key\n"
      "  shoal snapshot save backup.shoal --recovery-key recovery.key.pub\n"
      "  shoal snapshot verify backup.shoal --recovery-key recovery.key\n"
      "  shoal snapshot restore backup.shoal --recovery-key recovery.key --data-dir DIR\n",
      with_cluster_options({node_option(),
                            {"recovery-key", "KEY",
                             "file with the recovery key; for save, its public half suffices"},
                            {"data-dir", "DIR", "data directory to save from or to restore into"}}),
      run_snapshot};
}

}  // namespace shoal::cli
