#include "node/replicated/rules/pool_checks.hpp"

#include <algorithm>

#include "schema/base/invariant.hpp"

namespace shoal::replicated {
namespace {

constexpr Duration check_settled_every = 5s;
constexpr Duration check_unsettled_every = 2s;
// The step ends itself sooner, unless it waits for a disk that hangs.
constexpr Duration check_time_max = 35s;
constexpr Duration replace_after = 10min;  // longer than a reboot

Observation observation_of(const PoolReport& report) {
  Observation seen;
  for (const MonitorReport& reported : report.monitors) {
    PoolMonitor& monitor = seen.monitors.emplace_back();
    monitor.name = reported.name;
    monitor.node = reported.name.substr(0, reported.name.rfind('.'));
    monitor.address = reported.address;
    monitor.inQuorum = reported.in_quorum;
  }

  for (const DiskReport& reported : report.disks) {
    PoolDisk& disk = seen.disks.emplace_back();
    disk.number = reported.number;
    disk.uuid = reported.uuid;
    disk.node = reported.node;
    disk.up = reported.up;
    disk.draining = reported.draining;
    disk.bytes = reported.bytes;
    disk.usedBytes = reported.used_bytes;
    disk.readErrors = reported.read_errors;
    disk.writeMilliseconds = reported.write_milliseconds;
    disk.dispensable = reported.dispensable;
    seen.shares[disk.uuid] = double(reported.groups) / placement_groups;
  }

  seen.health.copies = report.health.copies;
  seen.health.settled = report.health.settled;
  seen.health.repairBytes = report.health.repair_bytes;
  seen.health.problem = report.health.problem;
  return seen;
}

Observation failed_check(std::string problem) {
  Observation seen;
  seen.health.problem = std::move(problem);
  return seen;
}

void remember(CheckMemory& memory, Observation seen, MonoTime now) {
  PoolHealth& health = seen.health;
  health.checkedAt = memory.began_s;

  const int64_t repaired_bytes = memory.repair_bytes - health.repairBytes;
  if (repaired_bytes > 0 && health.repairBytes > 0) {
    const double seconds = double((now - memory.repair_began) / 1s);
    health.repairSeconds =
        1 + int64_t(seconds * double(health.repairBytes) / double(repaired_bytes));
  } else {
    memory.repair_began = now;
    memory.repair_bytes = health.repairBytes;
  }
  memory.pending = std::move(seen);
}

void note_check_result(const CheckInput& input, CheckMemory& memory) {
  if (const auto* report = input.step.returned<PoolReport>()) {
    note_peerings(memory.peerings, *report, input.now);
    remember(memory, observation_of(*report), input.now);
  } else if (input.step.has_failed()) {
    remember(memory, failed_check(input.step.result->status().message()), input.now);
  } else if (input.step.state == StepState::running && input.now >= memory.overdue_at) {
    memory.overdue_at = input.now + check_time_max;
    remember(memory, failed_check("the check hangs on " + input.pool.host), input.now);
  }
}

// A monitor whose node has just returned needs time to join again.
void forgive_returned_monitors(const PoolInput& input, CheckMemory& memory) {
  for (const PoolMonitor& monitor : input.pool.status.monitors) {
    const auto member = input.members.find(monitor.node);
    if (member != input.members.end() && member->second.dead) {
      memory.dead.insert(monitor.node);
    } else if (memory.dead.contains(monitor.node)) {
      memory.dead.erase(monitor.node);
      memory.down_since.erase(monitor.name);
    }
  }
}

// Updates `down_since`, and returns PoolInput::long_down.
std::set<std::string> track_down_times(const CheckInput& input, CheckMemory& memory) {
  const Observation& seen = *memory.pending;
  std::set<std::string> down;
  const bool has_quorum = !seen.monitors.empty();
  if (has_quorum)
    for (const PoolMonitor& monitor : input.pool.pool.status.monitors) down.insert(monitor.name);
  for (const PoolMonitor& monitor : seen.monitors)
    if (monitor.inQuorum) down.erase(monitor.name);
  for (const PoolDisk& disk : seen.disks)
    if (!disk.up) down.insert(disk.uuid);

  std::erase_if(memory.down_since, [&](const auto& entry) { return !down.contains(entry.first); });
  std::set<std::string> long_down;
  for (const std::string& name : down) {
    memory.down_since.try_emplace(name, input.now);
    if (input.now - memory.down_since[name] >= replace_after) long_down.insert(name);
  }
  return long_down;
}

Duration pause_after(const PoolDecision& decision) {
  const StoragePoolStatus& status = decision.status;
  // Volumes wait until the next check has marked a disk down that was just taken out.
  for (const PoolDisk& disk : status.disks)
    if (disk.up && disk.takenOutAt == status.health.checkedAt) return {};

  const bool is_calm = status.health.settled && decision.changes == PoolChanges() &&
                       std::ranges::all_of(status.monitors, &PoolMonitor::inQuorum);
  return is_calm ? check_settled_every : check_unsettled_every;
}

// Asks for a write of the status, or concludes the pending report if the status shows it.
void decide_status(const CheckInput& input, CheckDecision& decision) {
  CheckMemory& memory = decision.memory;
  PoolInput pool = input.pool;
  forgive_returned_monitors(pool, memory);
  pool.long_down = track_down_times(input, memory);

  PoolDecision result = decide_pool(pool, *memory.pending);
  if (result.status != pool.pool.status) {
    decision.status = std::move(result.status);
    return;
  }
  SHOAL_INVARIANT(removals_are_safe(pool, *memory.pending, result),
                  "the pool removes only what it can spare");
  memory.pending.reset();
  memory.next_check = input.now + pause_after(result);
  memory.changes = std::move(result.changes);
}

std::vector<std::string> disks_to_keep_down(const StoragePoolStatus& status) {
  std::vector<std::string> uuids;
  for (const PoolDisk& disk : status.disks) {
    const bool is_isolated = !disk.node.empty() && disk.node == status.isolated;
    if (disk.takenOutAt != 0 || is_isolated) uuids.push_back(disk.uuid);
  }
  return uuids;
}

void plan_check(const CheckInput& input, CheckDecision& decision) {
  CheckMemory& memory = decision.memory;
  const StoragePool& pool = input.pool.pool;

  // Changes are dropped if they were decided for another spec, or without the size of all volumes.
  // The check then still takes out sick disks.
  const bool changes_hold = memory.generation == pool.metadata.generation && input.volumes;
  const PoolChanges changes = changes_hold ? memory.changes : PoolChanges();
  decision.step = {CheckPool{.remove_monitor = changes.remove_monitor,
                             .weights = changes.weights,
                             .keep_down = disks_to_keep_down(pool.status),
                             .purge_disk = changes.purge_disk,
                             .stuck_peerings = stuck_peerings(memory.peerings, input.now),
                             .volumes = input.volumes},
                   changes == PoolChanges() ? "a check is due" : "the members of Ceph must change"};

  memory.changes = {};
  memory.generation = pool.metadata.generation;
  memory.began_s = input.now_s;
  memory.overdue_at = input.now + check_time_max;
}

}  // namespace

CheckDecision decide_check(const CheckInput& input, CheckMemory previous) {
  CheckDecision decision{.memory = std::move(previous)};
  CheckMemory& memory = decision.memory;
  const StoragePool& pool = input.pool.pool;
  note_check_result(input, memory);

  // A pool without monitors has nothing to check. decide_pool() chooses its first ones.
  const bool has_monitors = !pool.status.monitors.empty();
  if (!has_monitors) memory.pending = Observation();
  if (memory.pending) decide_status(input, decision);
  if (memory.pending || !has_monitors) return decision;

  if (memory.nodes != pool.status.nodes || memory.generation != pool.metadata.generation)
    memory.next_check = input.now;
  memory.nodes = pool.status.nodes;

  const bool check_runs = input.step.state == StepState::running;
  if (!check_runs && input.now >= memory.next_check) plan_check(input, decision);
  decision.wake_at = check_runs || decision.step ? memory.overdue_at : memory.next_check;
  return decision;
}

}  // namespace shoal::replicated
