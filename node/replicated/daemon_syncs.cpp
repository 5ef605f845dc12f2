// The Syncs that supervise the monitor and the disk of a replica. rules/daemons.hpp decides.

#include <sys/stat.h>

#include <filesystem>

#include "actors/cluster/rules/member.hpp"
#include "node/replicated/daemon_process.hpp"
#include "node/replicated/rules/daemons.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/invariant.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/operation.hpp"
#include "storage/raft/distance.hpp"

namespace shoal::replicated {
namespace {

DaemonInput observe_daemon(const SyncRun& run, const StoragePool& pool, Step& step,
                           CephDaemon& daemon) {
  // The step comes first, so that the other facts include its effects.
  DaemonInput input{
      .pool = pool, .node = run.setup.node, .step = step.observe(run), .now = run.now};
  input.address = cluster::members_of(run.view.snapshot())[run.setup.node].host;
  input.runs = daemon.runs(run, pool);
  return input;
}

void log_crash(const RoundDecision& decision, const CephDaemon& daemon) {
  if (decision.has_crashed) log_warning("ceph_daemon_ended", {{"daemon", daemon.program()}});
}

Status write_status(const SyncRun& run, const objects::Typed<StoragePool>& pool, StoragePool next,
                    StatusWrites& writes) {
  if (next.status == pool->status) return {};
  return writes.write(run, pool.revision, only(objects::update_status_of(std::move(next))));
}

class MonitorSync final : public node::Sync {
 public:
  explicit MonitorSync(StorageSetup setup) : setup_(std::move(setup)) {}

  Status run(const objects::View& view, bool verify) override {
    const SyncRun run{setup_, view, context(), verify};
    const auto pool = current_pool(view);
    if (!pool) {
      daemon_.show_in_tree(run, /*exists=*/false);
      return {};
    }

    SHOAL_ASSIGN(const CephAccess access, access_with(view, *pool, pool_secret(pool->spec.id)));
    const MonitorInput input{.daemon = observe_daemon(run, *pool, step_, daemon_),
                             .record = read_record<MonitorRecord>(daemon_.folder(run, *pool)),
                             .watch = watch_.observe(run),
                             .volumes_dir = setup_.volumes_dir};
    const MonitorDecision decision = decide_monitor(input, memory_);
    memory_ = decision.memory;

    log_crash(decision, daemon_);
    daemon_.show_in_tree(run, input.daemon.runs || memory_.round.started);
    if (decision.step) {
      assert_safe(input, decision.step->request);
      step_.start(run, *decision.step, access);
    }
    if (decision.watch) watch_.start(run, *decision.watch, access);
    run.wake_at(decision.wake_at);

    if (decision.problem) SHOAL_TRY(report(run, pool, *decision.problem));
    return memory_.round.outcome.value_or(Status());
  }

 private:
  static void assert_safe(const MonitorInput& input, const CephRequest& request) {
    if (const auto* erase = std::get_if<EraseMonitor>(&request))
      SHOAL_INVARIANT(
          may_erase_monitor(input.daemon, erase->name, input.daemon.step.returned<MonitorFacts>()),
          "a store is deleted only after Ceph has removed its monitor");
    if (std::holds_alternative<CreateMonitor>(request))
      SHOAL_INVARIANT(input.record.ok() && !input.record->has_value(),
                      "a new monitor never overwrites a store");
  }

  Status report(const SyncRun& run, const objects::Typed<StoragePool>& pool,
                const std::string& problem) {
    StoragePool next = *pool;
    for (PoolNode& entry : next.status.nodes)
      if (entry.name == setup_.node) entry.monitorProblem = problem;
    return write_status(run, pool, std::move(next), writes_);
  }

  const StorageSetup setup_;
  MonitorMemory memory_;
  CephDaemon daemon_{"mon"};
  Step step_ = Step::for_pool();
  Step watch_ = Step::for_pool();
  StatusWrites writes_;
};

// Ceph's format: the type 1 (AES), a time, the length 16, and the secret.
std::string new_ceph_key() {
  const std::string header("\1\0\0\0\0\0\0\0\0\0\20\0", 12);
  const uint64_t secret[] = {entropy(), entropy()};
  return encode_base64(header + std::string(reinterpret_cast<const char*>(secret), sizeof secret));
}

// Returns the writes for a pool with a new id: an empty status, and its keys. The daemons of an
// earlier id keep their data.
std::vector<objects::Operation> begin_pool(const objects::View& view, StoragePool pool) {
  pool.status = {};
  pool.status.id = pool.spec.id;
  auto writes = only(objects::update_status_of(pool));
  if (view.get<core::Secret>(secrets_namespace, pool_secret(pool.spec.id))) return writes;

  core::Secret keys;
  keys.metadata.namespace_ = secrets_namespace;
  keys.metadata.name = pool_secret(pool.spec.id);
  keys.immutable = true;
  keys.data["key"] = new_ceph_key();
  keys.data["monitor_key"] = new_ceph_key();
  writes.push_back(objects::create_of(std::move(keys)));
  return writes;
}

// It also begins a new pool, and writes the node's entry in the status of the pool.
class DiskSync final : public node::Sync {
 public:
  explicit DiskSync(StorageSetup setup) : setup_(std::move(setup)) {}

  Status run(const objects::View& view, bool verify) override {
    const SyncRun run{setup_, view, context(), verify};
    const auto pool = view.get<StoragePool>("", pool_name);
    if (!pool) {
      stop_daemons(run);
      return {};
    }

    // An empty id keeps the status, so that a check that fails can be undone.
    std::optional<CephAccess> access;
    if (!pool->spec.id.empty()) {
      if (pool->status.id != pool->spec.id)
        return writes_.write(run, pool.revision, begin_pool(view, *pool));
      SHOAL_ASSIGN(access, access_with(view, *pool, pool_secret(pool->spec.id)));
    }

    const DiskInput input{.daemon = observe_daemon(run, *pool, step_, daemon_),
                          .record = read_record<DiskRecord>(daemon_.folder(run, *pool)),
                          .test = test_.observe(run),
                          .free_bytes_min = free_bytes_min(),
                          .silent = silent_nodes(view, *pool),
                          .round_trip = longest_round_trip(*pool)};
    const DiskDecision decision = decide_disk(input, memory_);
    memory_ = decision.memory;

    log_crash(decision, daemon_);
    daemon_.show_in_tree(run, input.daemon.runs || memory_.round.started);
    if (decision.step) {
      assert_safe(input, decision.step->request);
      step_.start(run, *decision.step, access);
    }
    if (decision.test) test_.start(run, *decision.test, access);
    run.wake_at(decision.wake_at);
    return decision.report ? report(run, pool, *decision.report) : Status();
  }

 private:
  // The pool was deleted, so it has no volumes. The data of the daemons stays.
  void stop_daemons(const SyncRun& run) {
    step_.observe(run);
    if (memory_.round.started) step_.start(run, {Stop(), "the pool was deleted"});
    memory_ = {};
    daemon_.show_in_tree(run, /*exists=*/false);
  }

  int64_t free_bytes_min() const {
    mkdir(setup_.volumes_dir.c_str(), 0700);
    std::error_code error;
    const uint64_t disk_bytes = std::filesystem::space(setup_.volumes_dir, error).capacity;
    return error ? 0 : int64_t(setup_.reserve(disk_bytes));
  }

  std::set<NodeName> silent_nodes(const objects::View& view, const StoragePool& pool) const {
    std::set<NodeName> silent;
    for (const PoolNode& other : pool.status.nodes) {
      if (other.name == setup_.node || setup_.is_connected(other.name)) continue;
      if (!cluster::members_of(view.snapshot())[other.name].dead) silent.insert(other.name);
    }
    return silent;
  }

  Duration longest_round_trip(const StoragePool& pool) const {
    Duration longest{};
    for (const PoolNode& other : pool.status.nodes)
      if (!other.disk.empty()) longest = std::max(longest, setup_.round_trip(other.name));
    return longest < raft::distant_round_trip_min ? Duration() : longest;
  }

  static void assert_safe(const DiskInput& input, const CephRequest& request) {
    const bool has_record = input.record.ok() && input.record->has_value();
    const auto* facts = input.daemon.step.returned<DiskFacts>();
    if (std::holds_alternative<EraseDisk>(request))
      SHOAL_INVARIANT(has_record && may_erase_disk(input.daemon, **input.record, facts),
                      "a disk is erased only after Ceph has purged it");
    if (std::holds_alternative<SetDiskAside>(request))
      SHOAL_INVARIANT(facts && facts->is_device_gone, "a disk is given up only without its device");
    if (std::holds_alternative<CreateDisk>(request))
      SHOAL_INVARIANT(has_record && may_create_disk(input.daemon, **input.record),
                      "a disk is formatted only once");
  }

  Status report(const SyncRun& run, const objects::Typed<StoragePool>& pool, const PoolNode& own) {
    StoragePool next = *pool;
    const auto entry = std::ranges::find(next.status.nodes, own.name, &PoolNode::name);
    if (entry == next.status.nodes.end())
      next.status.nodes.push_back(own);
    else
      *entry = own;
    return write_status(run, pool, std::move(next), writes_);
  }

  const StorageSetup setup_;
  DiskMemory memory_;
  CephDaemon daemon_{"osd"};
  Step step_ = Step::for_pool();
  Step test_ = Step::for_pool();
  StatusWrites writes_;
};

}  // namespace

node::SyncSpec monitor_sync(const StorageSetup& setup) {
  return {.name = "ceph-mon", .sources = {cluster::members_prefix, pools_prefix}, .make = [setup] {
            return std::make_unique<MonitorSync>(setup);
          }};
}

node::SyncSpec disk_sync(const StorageSetup& setup) {
  return {.name = "ceph-osd", .sources = {cluster::members_prefix, pools_prefix}, .make = [setup] {
            return std::make_unique<DiskSync>(setup);
          }};
}

}  // namespace shoal::replicated
