// The Sync that checks the pool, and changes the members of Ceph. rules/pool_checks.hpp decides.

#include "actors/controllers/replicated/space.hpp"
#include "node/replicated/daemon_process.hpp"
#include "node/replicated/rules/pool_checks.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/readable.hpp"

namespace shoal::replicated {
namespace {

constexpr int64_t health_age_max_s = 60;  // the metrics do not trust an older check

// After the cluster has gone back to a backup, volumes can lack images, and images can lack
// volumes. Such an image gets a volume again, so that its space counts and it can be deleted.
Status match_images(const SyncRun& run, const PoolReport& report) {
  for (const MissingImage& missing : report.missing) {
    const auto volume = run.view.get<ReplicatedVolume>("", missing.name);
    if (!volume || volume->metadata.uid != missing.uid) continue;
    ReplicatedVolume lost = *volume;
    lost.status.pool = "deleted";
    SHOAL_TRY(write_together(run, only(objects::update_status_of(std::move(lost)))));
  }

  for (const UnknownImage& unknown : report.unknown) {
    if (run.view.get<ReplicatedVolume>("", unknown.name)) continue;
    ReplicatedVolume found;
    found.metadata.name = unknown.name;
    found.metadata.finalizers = {data_finalizer};
    found.metadata.annotations[found_annotation] = "true";
    found.spec.bytes = unknown.bytes;
    SHOAL_TRY(write_together(run, only(objects::create_of(std::move(found)))));
  }
  return {};
}

void observe_volumes(const objects::View& view, CheckInput& input) {
  std::shared_ptr<const Space> space;
  const Status read = objects::read_leniently([&] { space = view.derived<Space>(); });

  const StoragePool& pool = input.pool.pool;
  std::map<std::string, std::string> volumes;
  for (const auto& volume : space->volumes) {
    const bool must_have_image = volume->status.pool == pool.spec.id;
    volumes[volume->metadata.name] = must_have_image ? volume->metadata.uid : "";
    input.pool.writers.insert(volume->status.writer.node);
  }

  // An unreadable volume may have any size, so the pool then counts as full.
  input.pool.reserved_bytes = read.ok() ? space->reserved_bytes : pool.status.capacityBytes;
  if (read.ok()) input.volumes = std::move(volumes);
}

class PoolSync final : public node::Sync {
 public:
  explicit PoolSync(StorageSetup setup) : setup_(std::move(setup)) {}

  Status run(const objects::View& view, bool verify) override {
    const SyncRun run{setup_, view, context(), verify};
    const auto pool = current_pool(view);
    manager_.show_in_tree(run, pool && manager_.runs(run, *pool));

    const auto members = pool ? cluster::members_of(view.snapshot()) : cluster::Members();
    const bool is_host = pool && pool_host(*pool, members) == setup_.node;
    host(is_host ? pool->spec.id : "");
    if (!is_host) return {};

    SHOAL_ASSIGN(const CephAccess access, access_with(view, *pool, pool_secret(pool->spec.id)));
    CheckInput input{.pool = {.pool = *pool, .members = members, .host = setup_.node},
                     .step = step_.observe(run),
                     .now = run.now,
                     .now_s = unix_seconds(setup_.clock->wall())};
    observe_volumes(view, input);
    const CheckDecision decision = decide_check(input, memory_);
    memory_ = decision.memory;

    run.wake_at(decision.wake_at);
    if (decision.step) step_.start(run, *decision.step, access);
    if (const auto* report = input.step.returned<PoolReport>())
      SHOAL_TRY(match_images(run, *report));

    if (!decision.status) return {};
    StoragePool next = *pool;
    next.status = *decision.status;
    return writes_.write(run, pool.revision, only(objects::update_status_of(std::move(next))));
  }

 private:
  // Another node may have made checks meanwhile, so a new host begins anew. The age of a peering
  // still holds, and hosts can change faster than a peering becomes stuck.
  void host(const std::string& pool_id) {
    if (pool_id == hosted_id_) return;
    hosted_id_ = pool_id;
    memory_ = {.peerings = std::move(memory_.peerings)};
    step_ = Step::for_pool();
  }

  const StorageSetup setup_;
  std::string hosted_id_;  // of the pool that this node checks; empty if it is not the host
  CheckMemory memory_;
  Step step_ = Step::for_pool();
  CephDaemon manager_{"mgr"};  // a check starts it, and it ends by itself
  StatusWrites writes_;
};

bool has_problem(const StoragePool& pool, const Space& space) {
  const auto is_stalled = [](const auto& volume) { return volume->status.stalled; };
  return !pool.status.health.problem.empty() || std::ranges::any_of(space.volumes, is_stalled) ||
         !std::ranges::all_of(pool.status.monitors, &PoolMonitor::inQuorum);
}

}  // namespace

void measure_pool(metrics::Registry& metrics, std::function<objects::View()> view,
                  const Clock& clock) {
  const auto read_copies = [view, &clock](const metrics::Registry::Emit& emit) {
    const auto pool = current_pool(view());
    if (!pool) return;
    const PoolHealth& health = pool->status.health;
    const int64_t age_s = std::abs(unix_seconds(clock.wall()) - health.checkedAt);
    emit({}, age_s <= health_age_max_s ? health.copies : 0);
  };
  metrics.gauges_read("shoal_storage_copies",
                      "Current copies of replicated volumes; 0: not counted in the last minute", {},
                      read_copies);

  const auto read_problem = [view](const metrics::Registry::Emit& emit) {
    const auto pool = current_pool(view());
    if (pool) emit({}, has_problem(*pool, *view().derived<Space>()));
  };
  metrics.gauges_read(
      "shoal_storage_problem",
      "Whether the last check has found a sick disk, a missing monitor or another problem", {},
      read_problem);

  const auto read_usage = [view](const metrics::Registry::Emit& emit) {
    const auto space = view().derived<Space>();
    for (const auto& volume : space->volumes)
      if (volume->status.writer.phase == phase::mounted)
        emit({volume->metadata.name}, volume->status.usedPercent / 100.0);
  };
  metrics.gauges_read("shoal_storage_volume_used_ratio",
                      "Part of a mounted replicated volume that is in use, in steps of 0.05",
                      {"volume"}, read_usage);
}

node::SyncSpec pool_sync(const StorageSetup& setup) {
  return {.name = "ceph-pool", .sources = {pools_prefix, cluster::members_prefix}, .make = [setup] {
            return std::make_unique<PoolSync>(setup);
          }};
}

}  // namespace shoal::replicated
