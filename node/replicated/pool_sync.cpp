// The Sync that checks the pool, and carries out the decisions of rules/pool.hpp.

#include "actors/controllers/replicated/space.hpp"
#include "node/replicated/rules/pool.hpp"
#include "node/replicated/step.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/readable.hpp"

namespace shoal::replicated {
namespace {

constexpr Duration check_settled_every = 5s, check_unsettled_every = 2s;
// The step ends itself sooner, unless it waits for a disk that hangs.
constexpr Duration check_time_max = 35s;
constexpr Duration replace_after = 10min;  // longer than a reboot

Observation observation_in(const Result<json::Value>& result) {
  StoragePoolStatus status;
  const Status read =
      result.ok() ? schema::decode_json_tree(*result, StoragePoolStatus::descriptor(), &status)
                  : result.status();
  Observation seen;
  seen.health.problem = read.message();
  if (!read.ok()) return seen;
  seen = {status.monitors, status.disks, status.health};
  for (const PoolDisk& disk : seen.disks)
    seen.shares[disk.uuid] = json::number_at(*result, {"shares", disk.uuid});
  return seen;
}

// After the cluster has gone back to a backup, volumes can lack images, and images can lack
// volumes. Such an image gets a volume again, so that its space counts and it can be deleted.
std::vector<objects::Operation> match_images(const objects::View& view, const json::Value& result) {
  std::vector<objects::Operation> writes;
  for (const auto& missing : json::list_at(result, "missing")) {
    const auto volume = view.get<ReplicatedVolume>("", json::text_at(missing, "name"));
    if (!volume || volume->metadata.uid != json::text_at(missing, "uid")) continue;
    ReplicatedVolume lost = *volume;
    lost.status.pool = "deleted";
    writes.push_back(objects::update_status_of(std::move(lost)));
  }
  for (const auto& unknown : json::list_at(result, "unknown")) {
    ReplicatedVolume found;
    found.metadata.name = json::text_at(unknown, "name");
    found.metadata.finalizers = {data_finalizer};
    found.metadata.annotations[found_annotation] = "true";
    found.spec.bytes = json::integer_at(unknown, "bytes");
    if (!view.get<ReplicatedVolume>("", found.metadata.name))
      writes.push_back(objects::create_of(std::move(found)));
  }
  return writes;
}

// The host keeps this between its checks.
struct CheckHistory {
  std::string pool_id;
  Step step;
  MonoTime next_check;
  MonoTime overdue_at;                 // of the running check
  int64_t began_s = 0;                 // of the running check
  std::optional<Observation> pending;  // until the status shows it
  PoolChanges changes;                 // for the next check
  std::map<std::string, MonoTime> down_since;
  std::set<NodeName> dead;
  MonoTime repair_began;
  int64_t repair_bytes = 0;  // at that time
};

class PoolSync final : public node::Sync {
 public:
  explicit PoolSync(StorageSetup setup) : setup_(std::move(setup)) {}
  bool in_progress() const override { return !history_.pool_id.empty(); }

  Status run(const objects::View& view, bool) override {
    const auto pool = current_pool(view);
    const auto members = pool ? cluster::members_of(view.snapshot()) : cluster::Members();
    const std::string id = pool && pool_host(*pool, members) == setup_.node ? pool->spec.id : "";
    if (id != history_.pool_id) history_ = {id};
    if (id.empty()) return {};
    const MonoTime now = setup_.clock->mono();
    if (const auto result = history_.step.finish(now)) {
      remember(observation_in(*result), now);
      if (result->ok())
        for (auto& write : match_images(view, **result))
          SHOAL_TRY(StatusWrites().write(setup_, view, {}, only(std::move(write))));
    }
    if (history_.step.running() && now >= history_.overdue_at) {
      history_.overdue_at = now + check_time_max;
      remember(observation_in(Status(Code::timeout, "the check hangs on " + setup_.node)), now);
    }
    if (pool->status.monitors.empty()) history_.pending.emplace();
    if (history_.pending) return record(view, pool, members);
    if (std::exchange(nodes_, pool->status.nodes) != pool->status.nodes) history_.next_check = now;
    const bool is_due = now >= history_.next_check || generation_ != pool->metadata.generation;
    return is_due && !history_.step.running() ? start_check(view, *pool) : Status();
  }

 private:
  Status start_check(const objects::View& view, const StoragePool& pool) {
    PoolChanges changes = std::exchange(history_.changes, {});
    if (std::exchange(generation_, pool.metadata.generation) != pool.metadata.generation)
      changes = {};
    // While a volume is unreadable, the check still takes out sick disks, but changes nothing else.
    std::shared_ptr<const Space> space;
    const bool knows_volumes = objects::read_leniently([&] { space = view.derived<Space>(); }).ok();
    if (!knows_volumes) changes = {};
    json::Members weights;
    for (const auto& [uuid, bytes] : changes.weights) weights.push_back({uuid, bytes});
    json::Array keep_down;
    for (const PoolDisk& disk : pool.status.disks)
      if (disk.takenOutAt != 0 || (!disk.node.empty() && disk.node == pool.status.isolated))
        keep_down.push_back(disk.uuid);
    json::Members volumes;  // the uid of each that must have an image
    for (const auto& each : space->volumes)
      volumes.push_back(
          {each->metadata.name, each->status.pool == pool.spec.id ? each->metadata.uid : ""});
    SHOAL_ASSIGN(
        const auto request,
        request_of(view, pool, pool_secret(pool.spec.id),
                   {{"remove_monitor", changes.remove_monitor},
                    {"weights", std::move(weights)},
                    {"volumes", knows_volumes ? json::Value(std::move(volumes)) : json::Value()},
                    {"keep_down", std::move(keep_down)},
                    {"purge_disk", changes.purge_disk}}));
    history_.began_s = unix_seconds(setup_.clock->wall());
    history_.overdue_at = setup_.clock->mono() + check_time_max;
    history_.step.start(setup_, "check_pool", request);
    return {};
  }

  void remember(Observation seen, MonoTime now) {
    PoolHealth& health = seen.health;
    health.checkedAt = history_.began_s;
    const int64_t repaired = history_.repair_bytes - health.repairBytes;
    if (repaired > 0 && health.repairBytes > 0) {
      const double seconds = double((now - history_.repair_began) / 1s);
      health.repairSeconds = 1 + int64_t(seconds * double(health.repairBytes) / double(repaired));
    } else {
      history_.repair_began = now;
      history_.repair_bytes = health.repairBytes;
    }
    history_.pending = std::move(seen);
  }

  Status record(const objects::View& view, const objects::Typed<StoragePool>& pool,
                const cluster::Members& members) {
    const MonoTime now = setup_.clock->mono();
    PoolInput input{.pool = *pool, .members = members, .host = setup_.node};
    std::shared_ptr<const Space> space;
    const Status read = objects::read_leniently([&] { space = view.derived<Space>(); });
    input.reserved_bytes = read.ok() ? space->reserved_bytes : pool->status.capacityBytes;
    for (const auto& volume : space->volumes) input.writers.insert(volume->status.writer.node);
    for (const PoolMonitor& each : pool->status.monitors) {
      if (members.contains(each.node) && members.at(each.node).dead)
        history_.dead.insert(each.node);
      else if (history_.dead.erase(each.node))
        history_.down_since.erase(each.name);  // it needs time to join again
    }
    input.long_down = long_down(pool->status, *history_.pending, now);
    const PoolDecision decision = decide_pool(input, *history_.pending);
    if (decision.status != pool->status) {
      input.pool.status = decision.status;
      return writes_.write(setup_, view, pool.revision,
                           only(objects::update_status_of(input.pool)));
    }
    history_.pending.reset();
    history_.changes = decision.changes;
    const bool is_calm = decision.status.health.settled && decision.changes == PoolChanges() &&
                         std::ranges::all_of(decision.status.monitors, &PoolMonitor::inQuorum);
    history_.next_check = now + (is_calm ? check_settled_every : check_unsettled_every);
    // Volumes wait until the next check has marked such a disk down.
    for (const PoolDisk& disk : decision.status.disks)
      if (disk.up && disk.takenOutAt == decision.status.health.checkedAt) history_.next_check = now;
    return {};
  }

  // The time counts only while Ceph has a quorum.
  std::set<std::string> long_down(const StoragePoolStatus& status, const Observation& seen,
                                  MonoTime now) {
    std::set<std::string> down;
    for (const PoolMonitor& monitor : status.monitors)
      if (!seen.monitors.empty()) down.insert(monitor.name);
    for (const PoolMonitor& monitor : seen.monitors)
      if (monitor.inQuorum) down.erase(monitor.name);
    for (const PoolDisk& disk : seen.disks)
      if (!disk.up) down.insert(disk.uuid);
    auto& since = history_.down_since;
    std::erase_if(since, [&](const auto& each) { return !down.contains(each.first); });
    std::erase_if(down, [&](const std::string& name) {
      return now - since.try_emplace(name, now).first->second < replace_after;
    });
    return down;
  }

  const StorageSetup setup_;
  CheckHistory history_;
  int64_t generation_ = 0;  // of the pool at the last check
  std::vector<PoolNode> nodes_;
  StatusWrites writes_;
};

}  // namespace

void measure_pool(metrics::Registry& metrics, std::function<objects::View()> view,
                  const Clock& clock) {
  const auto read = [view, &clock](const metrics::Registry::Emit& emit) {
    const auto pool = current_pool(view());
    if (!pool || pool->spec.id.empty()) return;
    const PoolHealth& health = pool->status.health;
    emit({}, std::abs(unix_seconds(clock.wall()) - health.checkedAt) <= 60 ? health.copies : 0);
  };
  metrics.gauges_read("shoal_storage_copies",
                      "Current copies of replicated volumes; 0: not counted in the last minute", {},
                      read);
  const auto read_problem = [view](const metrics::Registry::Emit& emit) {
    const auto space = view().derived<Space>();
    const auto is_stalled = [](const auto& volume) { return volume->status.stalled; };
    if (const auto pool = current_pool(view()))
      emit({}, std::ranges::any_of(space->volumes, is_stalled) ||
                   !pool->status.health.problem.empty() ||
                   !std::ranges::all_of(pool->status.monitors, &PoolMonitor::inQuorum));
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
  return {.name = "ceph-pool",
          .sources = {pools_prefix, cluster::members_prefix},
          .make = [setup] { return std::make_unique<PoolSync>(setup); },
          .poll_gap = 250ms};
}

}  // namespace shoal::replicated
