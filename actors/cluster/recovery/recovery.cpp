#include "actors/cluster/recovery/recovery.hpp"

#include <filesystem>

#include "actors/cluster/recovery/backup_keys.hpp"
#include "actors/cluster/recovery/stopped_disk.hpp"
#include "schema/base/files.hpp"
#include "storage/archive/archive.hpp"
#include "storage/engine/rocks/rocks_engine.hpp"
#include "storage/log/directory/version_file.hpp"
#include "storage/log/log_store.hpp"
#include "storage/replica/disk.hpp"

namespace shoal::cluster {
namespace {

namespace fs = std::filesystem;

// Runs jobs immediately on the caller's thread.
class Now final : public Executor {
 public:
  void post(std::function<void()> job) override { job(); }
};

// The log and the state of a stopped node.
struct Opened {
  Now now;
  std::unique_ptr<replica::Disk> disk;
  MemberId member;

  Status open(const std::string& data_dir) {
    auto log_engine = engine::open_rocks(data_dir + "/log", engine::Durability::log);
    if (!log_engine.ok()) return explain(data_dir, log_engine.status());
    SHOAL_ASSIGN(auto log, log::LogStore::open(std::move(*log_engine), MemberId{1}));
    member = log->state().member;
    auto state_engine = engine::open_rocks(data_dir + "/state", engine::Durability::state);
    if (!state_engine.ok()) return explain(data_dir, state_engine.status());
    replica::DiskParts parts;
    parts.log = std::move(log);
    parts.state = std::make_unique<store::StateStore>(std::move(*state_engine));
    if (founded(data_dir, member)) parts.first_membership.voters = {member};
    parts.log_executor = &now;
    parts.apply_executor = &now;
    parts.on_applied = [](const store::Applied&) {};
    parts.on_replaced = [] {};
    SHOAL_ASSIGN(disk, replica::Disk::create(std::move(parts)));
    return {};
  }

  Result<raft::Start> start() {
    std::optional<Result<raft::Start>> found;
    disk->open(1, [&found](Result<raft::Start> start) { found.emplace(std::move(start)); });
    return found ? *found : Result<raft::Start>(Code::internal, "the disk did not open");
  }
};

// Applies the log up to `last` and saves the state.
Status replay(Opened& opened, LogIndex last) {
  SHOAL_ASSIGN(const auto start, opened.start());
  const auto& log = opened.disk->log();
  raft::SnapshotMeta group{last, log.term(last).value_or(Term{}), start.membership,
                           start.membership_index};
  while (opened.disk->store().applied() < last) {
    const auto from = opened.disk->store().applied().next();
    auto entries = log.entries(from, last.next(), read_bytes);
    if (entries.empty()) return hole_at(from);
    opened.disk->apply(1, std::move(entries), group, [](LogIndex) {});
    if (opened.disk->store().applied() < from)
      return {Code::internal, "the state cannot take in entry " + std::to_string(from.value)};
  }
  return opened.disk->flush();
}

uint64_t bytes_in(const std::string& folder) {
  uint64_t sum = 0;
  std::error_code error, unknown;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error))
    if (const auto size = at->file_size(unknown); !unknown) sum += size;
  return sum;
}

enum class Entries : uint8_t { committed, all };

// Applies the log of a stopped node to its state, and returns the keys for that state.
Result<FolderKeys> catch_up(const std::string& data_dir, Entries entries) {
  SHOAL_ASSIGN(const auto cluster, cluster_of(data_dir));
  Opened opened;
  SHOAL_TRY(opened.open(data_dir));
  const auto& log = opened.disk->log();
  const auto last = log.last_index();
  SHOAL_TRY(replay(opened,
                   entries == Entries::all ? last : std::min(log.state().hard_state.commit, last)));
  const auto state = opened.disk->store().snapshot();
  auto keys = read_folder_keys(data_dir, state);
  const auto advice = "; copy identity/ of the node that this disk belongs to into " + data_dir;
  if (!keys.ok()) return Status(Code::not_found, keys.status().message() + advice);
  SHOAL_ASSIGN(const auto check, check_keys(keys->secrets, state));
  if (keys->secrets.cluster != cluster || (check.outdated && check.unreadable > 0))
    return Status(Code::conflict, "the keys in identity/ do not fit this state" + advice);
  return keys;
}

Status copy_state(const std::string& data_dir, store::StateStore& to) {
  SHOAL_ASSIGN(auto engine, engine::open_rocks(data_dir + "/state", engine::Durability::state));
  store::StateStore from(std::move(engine));
  SHOAL_ASSIGN(const auto source, from.export_snapshot());
  SHOAL_ASSIGN(auto sink, to.begin_import(source->head()));
  for (uint64_t number = 0; !sink->complete(); ++number) {
    SHOAL_ASSIGN(const auto chunk, source->chunk(number));
    SHOAL_TRY(sink->add(number, chunk));
  }
  return to.finish_import(std::move(sink)).status();
}

Status set_aside(const std::string& data_dir, const std::string& kept_at) {
  std::error_code error;
  fs::create_directories(kept_at, error);
  for (const char* part : {"/log", "/state"})
    if (!error) fs::rename(data_dir + part, kept_at + part, error);
  // The saved list of members belongs to the old cluster epoch, too.
  if (!error && fs::exists(data_dir + "/identity/members"))
    fs::rename(data_dir + "/identity/members", kept_at + "/members", error);
  if (error) return {Code::internal, kept_at + ": " + error.message()};
  SHOAL_TRY(sync_directory(kept_at));
  return sync_directory(data_dir);
}

}  // namespace

Result<Recovered> recover(const std::string& data_dir, MemberId member, WallTime now) {
  SHOAL_TRY(cluster_of(data_dir));
  SHOAL_ASSIGN(const auto lock, lock_directory(data_dir));
  // The log is applied to the state, which is then copied.
  SHOAL_TRY(check_space(data_dir, bytes_in(data_dir + "/state") + 2 * bytes_in(data_dir + "/log")));
  SHOAL_ASSIGN(const auto keys, catch_up(data_dir, Entries::all));
  const auto fill = [&](store::StateStore& state) { return copy_state(data_dir, state); };
  SHOAL_ASSIGN(auto begun, stage_new_epoch(data_dir, fill, keys.pin, member, now));
  begun.kept_at = data_dir + "/before-recovery-" + std::to_string(to_unix_ns(now) / 1'000'000);
  SHOAL_TRY(set_aside(data_dir, begun.kept_at));
  SHOAL_TRY(activate_new_epoch(data_dir, member));
  return begun;
}

Result<archive::Summary> save_snapshot(const std::string& data_dir, WallTime now,
                                       const BackupTarget& target) {
  SHOAL_TRY(cluster_of(data_dir));
  SHOAL_TRY(check_space(data_dir, bytes_in(data_dir + "/log")));
  SHOAL_ASSIGN(const auto keys, catch_up(data_dir, Entries::committed));
  SHOAL_ASSIGN(auto engine, engine::open_rocks(data_dir + "/state", engine::Durability::state));
  store::StateStore state(std::move(engine));
  SHOAL_ASSIGN(const auto source, state.export_snapshot());
  return archive::save(*source, keys.secrets.cluster, now,
                       seal_keys(keys.secrets, target.recovery_key), target.file);
}

}  // namespace shoal::cluster
