#include "node/daemon/data_directory.hpp"

#include <sys/stat.h>
#include <filesystem>

#include "actors/cluster/identity/note_files.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "actors/net/tls/pem_file.hpp"
#include "actors/runtime/services/thread_executor.hpp"
#include "node/base/disk_reserve/disk_reserve.hpp"
#include "node/daemon/services/exits.hpp"
#include "node/network/tunnel/tunnel_key.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/random.hpp"
#include "storage/disk_pressure/disk_pressure.hpp"
#include "storage/engine/discarding/discarding_engine.hpp"
#include "storage/engine/measured/measured_engine.hpp"
#include "storage/engine/rocks/rocks_engine.hpp"
#include "storage/log/directory/version_file.hpp"
#include "storage/replica/apply_page.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

// Whether nothing was ever written to the log, not even by an interrupted start.
bool is_empty(const log::LogStore& log) {
  const auto state = log.state();
  return !state.last && !state.hard_state.term;
}

// The log is new and the node has just joined the cluster. An existing state belongs to the old log
// and is deleted; another member sends a new one. The first member of a cluster has no other member
// to get it from.
Status drop_orphaned_state(const std::string& data_dir, const raft::Membership& first) {
  const std::string path = data_dir + "/state";
  std::error_code error;
  if (!fs::exists(path, error)) return {};
  if (!first.voters.empty())
    return {Code::conflict, path +
                                " holds a state, and its log is not there: move it away to "
                                "found a new cluster here"};
  fs::remove_all(path, error);
  if (error) return {Code::internal, "cannot remove " + path + ": " + error.message()};
  return {};
}

std::unique_ptr<engine::Engine> measured_log(std::unique_ptr<engine::Engine> engine,
                                             metrics::Registry& r) {
  return engine::measure(
      std::move(engine),
      {&r.histogram("etcd_disk_wal_fsync_duration_seconds", "Duration of synced writes to the log",
                    metrics::disk_seconds),
       &r.counter("etcd_disk_wal_write_bytes_total", "Bytes written to the log"), nullptr},
      system_clock());
}

std::unique_ptr<engine::Engine> measured_state(std::unique_ptr<engine::Engine> engine,
                                               metrics::Registry& r) {
  return engine::measure(
      std::move(engine),
      {&r.histogram("shoal_state_write_duration_seconds",
                    "Duration of unsynced writes to the state database", metrics::disk_seconds),
       &r.counter("shoal_state_write_bytes_total", "Bytes written to the state database"),
       &r.histogram("etcd_disk_backend_commit_duration_seconds",
                    "Duration of flushes of the state database", metrics::disk_seconds)},
      system_clock());
}

// The log needs free space to recover. If a compaction of the state has filled the disk, its
// unfinished files are deleted only when the state is opened.
Result<std::unique_ptr<engine::Engine>> open_log(const std::string& data_dir) {
  auto log = engine::open_rocks(data_dir + "/log", engine::Durability::log);
  std::error_code error;
  if (log.status().code() != Code::too_many_requests || !fs::exists(data_dir + "/state", error) ||
      !engine::open_rocks(data_dir + "/state", engine::Durability::state).ok())
    return log;
  return engine::open_rocks(data_dir + "/log", engine::Durability::log);
}

// Identifies the program. A new version may not crash on the same entry any more.
uint64_t this_program() {
  struct stat file = {};
  if (stat("/proc/self/exe", &file) != 0) return 1;
  return static_cast<uint64_t>(file.st_mtim.tv_sec) * 1'000'000'007u ^
         static_cast<uint64_t>(file.st_mtim.tv_nsec) ^ static_cast<uint64_t>(file.st_size) << 32;
}

// Records which entry is being applied, so that an entry that crashes the process is recognized
// after the restart.
Status watch_apply(replica::DiskParts& parts, const options::Options& options) {
  SHOAL_ASSIGN(parts.page,
               replica::ApplyPage::open(options.data_dir + "/apply.page", this_program()));
  if (options.allow_faults)
    parts.before_apply = replica::follow_apply_fault(options.data_dir + "/apply-fault");
  return {};
}

cluster::Member member_of(const options::Options& options, MemberId id) {
  cluster::Member self;
  self.name = options.name;
  self.id = id;
  self.host = options.advertise;
  self.port = options.listen_peer.port;
  self.witness = options.witness;
  self.worker = options.worker;
  self.simulated_nodes = options.simulated_nodes;
  self.zone = options.zone;
  self.set_levels(options.levels);
  self.encrypts =
      options.encrypt || std::filesystem::exists(cluster::encryption_note_of(options.data_dir));
  self.nat_address = options.nat_address;
  if (options.witness) return self;
  self.api = options.advertise + ":" + std::to_string(options.listen_api.port);
  self.pod_cidr = options.pod_cidr.starts_with("127.") ? "" : options.pod_cidr;
  return self;
}

cluster::EntryOptions entry_of(const options::Options& options, const cluster::Member& self) {
  cluster::EntryOptions entry;
  entry.data_dir = options.data_dir;
  entry.self = self;
  entry.init = options.init;
  entry.join = {"", options.join.host, options.join.port};
  entry.identity_dir = options.identity_dir;
  if (!options.token_file.empty()) {
    auto token = tls::read_private_file(options.token_file);
    if (token.ok()) entry.token = std::move(*token);
    entry.token_problem = token.status();
  }
  return entry;
}

// Sets the identity and the role. `id` is the member id in the log, which may have just been made.
Status enter_as(const options::Options& options, MemberId id, bool is_new_id,
                node::StateParts& parts) {
  if (options.join.port && !options.join.host.starts_with("127.") &&
      options.advertise.starts_with("127."))
    log_warning("loopback_advertised",
                {{"remedy", "set --advertise: other machines cannot reach this node at " +
                                options.advertise}});
  parts.self = member_of(options, id);
  // Every node has a key, so that a running cluster can begin to encrypt at once.
  if (options.manage_network) {
    SHOAL_ASSIGN(parts.self.tunnel_key,
                 network::open_tunnel_key(options.data_dir, is_new_id, system_clock().wall()));
  }
  SHOAL_ASSIGN(parts.identity,
               cluster::enter_cluster(entry_of(options, parts.self), system_clock()));
  parts.disk.first_membership = parts.identity.first_membership;
  if (options.witness) return {};
  parts.self = cluster::with_known_role(parts.self, parts.identity.known);
  if (options.init && cluster::knows_others(options.data_dir, options.name))
    log_warning("init_flag_left", {{"remedy",
                                    "remove --init: if this machine is installed anew with it, it "
                                    "would create a second cluster"}});
  // A promoted worker keeps its flags.
  if (options.worker && !parts.self.worker && parts.self.role_changes == 0)
    return {Code::conflict, options.name +
                                " has a replica: start it without --worker, or remove it from the "
                                "cluster and join with an empty data directory"};
  return {};
}

// A worker keeps its state only in memory. Its log on disk only provides its member id.
Status use_no_databases(node::StateParts& parts) {
  auto log_engine = engine::make_discarding_engine();
  auto state_engine = engine::make_discarding_engine();
  parts.log_engine = log_engine.get();
  parts.state_engine = state_engine.get();
  SHOAL_ASSIGN(parts.disk.log, log::LogStore::open(std::move(log_engine), parts.self.id));
  parts.disk.state = std::make_unique<store::StateStore>(std::move(state_engine));
  return {};
}

Status open_databases(const options::Options& options, metrics::Registry& metrics,
                      engine::FaultyDisk& faults, node::StateParts& parts) {
  SHOAL_ASSIGN(auto log_engine, open_log(options.data_dir));
  if (options.allow_faults) log_engine = faults.wrap(std::move(log_engine));
  log_engine = measured_log(std::move(log_engine), metrics);
  parts.log_engine = log_engine.get();
  const MemberId fresh_id{entropy()};  // for a new log
  SHOAL_ASSIGN(auto log, log::LogStore::open(std::move(log_engine), fresh_id));
  const MemberId id = log->state().member;
  SHOAL_TRY(enter_as(options, id, id == fresh_id, parts));
  const raft::Membership& first = parts.disk.first_membership;
  if (parts.self.id == fresh_id || (is_empty(*log) && first.voters.empty()))
    SHOAL_TRY(drop_orphaned_state(options.data_dir, first));
  if (parts.self.worker && !is_empty(*log))
    return {Code::conflict, options.name + " is a worker, but " + options.data_dir +
                                " contains a replica: remove the node from the cluster, and join "
                                "with an empty data directory"};
  if (parts.self.worker) return use_no_databases(parts);
  SHOAL_ASSIGN(auto state_engine,
               engine::open_rocks(options.data_dir + "/state", engine::Durability::state));
  state_engine = measured_state(std::move(state_engine), metrics);
  parts.state_engine = state_engine.get();
  parts.disk.log = std::move(log);
  // Each flush writes one file, and small disks need small files.
  const size_t file = disk_pressure::database_sizes(disk_space_of(options.data_dir).size).file;
  parts.disk.flush_due_bytes = file;
  parts.disk.state = std::make_unique<store::StateStore>(std::move(state_engine), file + file / 2);
  return watch_apply(parts.disk, options);
}

void start_executors(metrics::Registry& metrics, node::StateParts& parts) {
  const auto start = [&](const std::string& name, const ThreadOptions& options) {
    auto executor = make_thread_executor("shoal-" + name, options);
    parts.executor_actors.push_back(executor->actor(name));
    return executor;
  };
  const ThreadOptions writing{
      .metrics = &metrics, .clock = &system_clock(), .exceptions_are_fatal = true};
  parts.flush_executor = start("flush", writing);
  parts.apply_executor = start("apply", writing);
  parts.log_executor = start("log", writing);
  parts.scrub_executor = start("scrub", {});
}

Result<std::unique_ptr<node::State>> load_state(const options::Options& options,
                                                metrics::Registry& metrics,
                                                engine::FaultyDisk& faults) {
  SHOAL_TRY(log::check_directory(options.data_dir, options.levels));
  node::StateParts parts;
  SHOAL_TRY(open_databases(options, metrics, faults, parts));
  start_executors(metrics, parts);
  replica::DiskParts& disk = parts.disk;
  disk.witness = options.witness;
  disk.log_kept =
      options.witness
          ? replica::witness_log_kept
          : replica::LogKept::of(options.log_kept.of(disk_space_of(options.data_dir).size));
  disk.levels = options.levels;
  disk.on_level = [&options](uint32_t level) { return log::note_level(options.data_dir, level); };
  disk.on_fault = [&options](const Status& status) {
    if (engine::is_damaged(status)) exit_to_rebuild(options.data_dir, status.message());
    if (status.code() == Code::forbidden) exit_unknown_level(status);
    exit_failed_disk(status);
  };
  disk.on_damage = [&options](const Status& damage) { handle_damage(options, damage); };
  return node::State::open(std::move(parts));
}

// The log is moved last, because a node without a log asks to rejoin.
Status set_aside(const std::string& data_dir) {
  const auto aside = data_dir + "/damaged";
  std::error_code error;
  fs::remove_all(aside, error);
  if (!error) fs::create_directory(aside, error);
  if (!error) fs::permissions(aside, fs::perms::owner_all, error);
  for (const char* part : {"/state", "/log"})
    if (!error && fs::exists(data_dir + part, error))
      fs::rename(data_dir + part, aside + part, error);
  // The request is deleted last, so that an interrupted run is repeated completely.
  for (const char* part : {"/apply.page", rebuild_file})
    if (!error) fs::remove(data_dir + part, error);
  if (error) return {Code::internal, "cannot move the damaged data away: " + error.message()};
  return {};
}

// Only the state is lost. The node remains the same member, but cannot become the leader until
// another member has sent it a state.
Status check_lost_state(const options::Options& options, node::State& state) {
  const auto first = state.disk().log().first_index().value;
  const auto meta = state.disk().log().start_meta();
  if (meta && meta->membership.voters == std::vector{state.member()})
    return {Code::internal, options.data_dir +
                                "/state is lost, and no other member could lead: see `shoal "
                                "recover --help` for a disk of the others"};
  if (!cluster::knows_others(options.data_dir, options.name))
    return {Code::internal, options.data_dir + "/state is lost, and the log begins at " +
                                std::to_string(first) +
                                ": restore a snapshot, because no other node has the state"};
  log_warning("state_lost", {{"log_begins_at", first}});
  return {};
}

Result<std::unique_ptr<node::State>> load_or_rejoin(const options::Options& options,
                                                    metrics::Registry& metrics,
                                                    engine::FaultyDisk& faults) {
  std::error_code error;
  const bool asked = fs::exists(options.data_dir + rebuild_file, error);
  const bool others = cluster::others_are_a_group(options.data_dir, options.name);
  if (!asked || !others) {
    // There are no other members, so the node keeps its data. The request must not take effect
    // later.
    if (asked) fs::remove(options.data_dir + rebuild_file, error);
    auto state = load_state(options, metrics, faults);
    if (state.ok() && (*state)->disk().state_missing())
      SHOAL_TRY(check_lost_state(options, **state));
    if (state.ok() || !engine::is_damaged(state.status()) || !others) return state;
    log_error("disk_damaged",
              {{"reason", state.status().message()}, {"kept_at", options.data_dir + "/damaged"}});
  }
  SHOAL_TRY(set_aside(options.data_dir));
  return load_state(options, metrics, faults);
}

}  // namespace

Result<std::unique_ptr<node::State>> open_data_directory(const options::Options& options,
                                                         metrics::Registry& metrics,
                                                         engine::FaultyDisk& faults) {
  node::release_disk_reserve(options.data_dir);
  auto state = load_or_rejoin(options, metrics, faults);
  if (state.ok()) node::keep_disk_reserve(options.data_dir);
  return state;
}

void handle_damage(const options::Options& options, const Status& damage) {
  if (cluster::others_are_a_group(options.data_dir, options.name)) exit_failed_disk(damage);
  log_error("disk_damaged", {{"alone", true}, {"reason", damage.message()}});
}

disk_pressure::DiskSpace disk_space_of(const std::string& directory) {
  std::error_code error;
  const auto space = fs::space(directory, error);
  if (error) return {0, UINT64_MAX};
  return {space.available, space.capacity};
}

}  // namespace shoal::daemon
