#include "node/replicated/rules/daemons.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/replicated/rules/sick_disks.hpp"
#include "schema/base/backoff.hpp"

namespace shoal::replicated {
namespace {

constexpr Duration round_backoff_min = 250ms;
constexpr Duration round_backoff_max = 10s;
// No event tells a Sync that a link is lost, so a node with a disk looks at its links this often.
constexpr Duration link_check_every = 1s;
constexpr Duration unreachable_after = 3s;  // a node that has failed is declared dead sooner
// A disk that was taken out must work for this time before it returns. The time doubles if the disk
// fails again within relapse_within, because some disks are slow only under load.
constexpr Duration probation_min = 10s;
constexpr Duration probation_max = 320s;
constexpr Duration relapse_within = 10min;

// ---- Rounds

// Returns the part of DaemonRound::goal that both daemons have.
std::string common_goal(const DaemonInput& input, bool record_is_readable) {
  const StoragePool& pool = input.pool;
  std::string goal = fmt::format("{} {} {} {} {}", pool.spec.id, pool.spec.cephRelease,
                                 pool.status.formed, input.address, record_is_readable);
  for (const PoolMonitor& monitor : pool.status.monitors)
    goal += fmt::format(" {}={}", monitor.name, monitor.address);
  return goal;
}

void note_step_result(DaemonRound& round, const StepStatus& step, MonoTime now) {
  if (step.has_failed()) {
    round.outcome = step.result->status();
    round.started = false;
    round.backoff = next_backoff(round_backoff_min, round_backoff_max, round.backoff);
    round.retry_at = now + round.backoff;
  } else if (const auto* state = step.returned<DaemonState>()) {
    round.outcome = Status();
    round.started = state->started;
    round.release = state->release;
    round.backoff = {};
  } else if (step.returned<NoResult>()) {
    round.outcome.reset();  // the step has changed the node, so an earlier failure is outdated
  }
}

// Returns whether the next step is due. If so, the caller must choose it.
bool advance_round(DaemonRound& round, const DaemonInput& input, const std::string& goal,
                   RoundDecision& decision) {
  note_step_result(round, input.step, input.now);
  const bool has_new_goal = goal != round.goal;
  if (has_new_goal) round.outcome.reset();
  if (input.step.state == StepState::running) return false;

  const bool continues = input.step.has_succeeded() && !input.step.returned<DaemonState>();
  const bool has_failed = round.outcome && !round.outcome->ok();
  const bool retries = has_failed && input.now >= round.retry_at;
  decision.has_crashed = round.started && !input.runs && !continues;
  if (continues || retries || decision.has_crashed || !round.outcome) {
    round.goal = goal;
    return true;
  }

  if (has_failed) decision.wake_at = round.retry_at;
  return false;
}

// ---- The monitor

// Returns the name of the monitor that the node should run, or "".
std::string wanted_monitor(const DaemonInput& input) {
  std::string name;
  for (const PoolMonitor& monitor : input.pool.status.monitors)
    if (monitor.node == input.node) name = monitor.name;
  return name;
}

PlannedStep next_monitor_step(const DaemonInput& input, const Stored<MonitorRecord>& record) {
  const std::string wanted = wanted_monitor(input);
  const RunMonitor run{.name = wanted, .address = input.address};
  if (!record.ok()) return {run, "the record cannot be read, which this step reports"};

  if (!record->has_value())
    return {CreateMonitor{.name = wanted, .formed = input.pool.status.formed},
            "the pool has chosen this node for a monitor"};

  const std::string& stored = (*record)->name;
  if (stored == wanted) return {run, "the monitor should run"};
  if (may_erase_monitor(input, stored, input.step.returned<MonitorFacts>()))
    return {EraseMonitor{.name = stored}, "Ceph has removed the monitor"};
  return {InspectMonitor{.name = stored, .address = input.address},
          "the pool no longer lists the stored monitor"};
}

void decide_watch(const MonitorInput& input, MonitorDecision& decision) {
  std::string& state = decision.memory.disk_state;
  const std::string name = wanted_monitor(input.daemon);
  if (const auto* disk = input.watch.returned<MonitorDisk>()) state = disk->state;
  if (input.watch.has_failed() || name.empty()) state.clear();

  if (!name.empty() && input.daemon.pool.status.formed && input.watch.state == StepState::ready)
    decision.watch = {WatchMonitor{.name = name, .state = state}, "the node has a monitor"};
}

// ---- The disk

bool wants_disk(const DaemonInput& input) {
  return std::ranges::count(input.pool.spec.excludedNodes, input.node) == 0;
}

// Returns the node's entry in the status of the pool, or an empty one.
PoolNode reported_entry(const DaemonInput& input) {
  const auto& nodes = input.pool.status.nodes;
  const auto found = std::ranges::find(nodes, input.node, &PoolNode::name);
  return found == nodes.end() ? PoolNode() : *found;
}

// Returns the UUIDs of the node's disks that Ceph had at the last check.
std::vector<std::string> known_disks(const DaemonInput& input) {
  std::vector<std::string> uuids;
  for (const PoolDisk& disk : input.pool.status.disks)
    if (disk.node == input.node) uuids.push_back(disk.uuid);
  return uuids;
}

DiskSpace space_for_disk(const DiskInput& input) {
  const StoragePoolSpec& spec = input.daemon.pool.spec;
  const auto device = std::ranges::find(spec.devices, input.daemon.node, &PoolDevice::node);
  return {.device = device == spec.devices.end() ? "" : device->path,
          .file_bytes = spec.fileBytes,
          .free_bytes_min = input.free_bytes_min};
}

std::string disk_goal(const DiskInput& input) {
  const DaemonInput& daemon = input.daemon;
  return fmt::format("{} {} {} {} {} {}", common_goal(daemon, input.record.ok()),
                     daemon.pool.metadata.uid, daemon.pool.metadata.generation,
                     input.free_bytes_min, reported_entry(daemon).disk,
                     fmt::join(known_disks(daemon), ","));
}

// The status can be outdated, so only Ceph can confirm this. A wanted disk that is not formatted
// yet is not expected to be in Ceph.
bool seems_purged(const DaemonInput& input, const DiskRecord& record) {
  const bool is_known = std::ranges::count(known_disks(input), record.uuid) > 0;
  return !is_known && (record.number.has_value() || !wants_disk(input));
}

// Returns the step that ends the life of the stored disk, or finds out whether it has ended.
std::optional<PlannedStep> step_to_retire_disk(const DaemonInput& input, const DiskRecord& record,
                                               const DiskSpace& space) {
  const bool is_on_device = record.number.has_value() && !record.device.empty();
  const bool seems_replaced =
      is_on_device && !space.device.empty() && space.device != record.device;
  const bool asks_ceph = seems_purged(input, record);
  if (!asks_ceph && !seems_replaced) return std::nullopt;

  const DiskFacts* facts = input.step.returned<DiskFacts>();
  if (!facts || facts->uuid != record.uuid)
    return PlannedStep{InspectDisk{.uuid = record.uuid,
                                   .asks_ceph = asks_ceph,
                                   .searches_devices = seems_replaced,
                                   .device = space.device},
                       "the pool does not list the disk, or names another device"};

  if (may_erase_disk(input, record, facts))
    return PlannedStep{EraseDisk{.uuid = record.uuid}, "Ceph has purged the disk"};
  if (!seems_replaced || !facts->is_device_gone) return std::nullopt;
  if (!wants_disk(input))
    return PlannedStep{CheckMachine{space}, "the device is gone, and the node is excluded"};
  return PlannedStep{SetDiskAside{.uuid = record.uuid, .space = space},
                     "the device is gone, and the pool names another one"};
}

PlannedStep next_disk_step(const DaemonInput& input, const Stored<DiskRecord>& stored,
                           const DiskSpace& space) {
  if (input.pool.spec.id.empty()) return {CheckMachine{space}, "the pool has no id yet"};

  const RunDisk run{.address = input.address, .device = space.device, .wanted = wants_disk(input)};
  if (!stored.ok()) return {run, "the record cannot be read, which this step reports"};
  if (!stored->has_value()) {
    if (run.wanted) return {PrepareDisk{space}, "the node has no disk"};
    return {run, "the node is excluded, so this step only checks its Ceph"};
  }

  const DiskRecord& record = **stored;
  if (auto step = step_to_retire_disk(input, record, space)) return std::move(*step);
  if (may_create_disk(input, record))
    return {CreateDisk{.uuid = record.uuid, .node = input.node, .space = space},
            "the pool has recorded the UUID of the new disk"};
  return {run, "the disk should run once it is formatted"};
}

void decide_probation(const DiskInput& input, const PoolDisk& disk, DiskDecision& decision) {
  Probation& probation = decision.memory.probation;
  const MonoTime now = input.daemon.now;
  const bool is_new_fault = disk.takenOutAt != probation.taken_out_at;
  probation.taken_out_at = disk.takenOutAt;
  if (disk.takenOutAt == 0) return;

  if (is_new_fault) {
    const Duration previous = now < probation.relapse_until ? probation.length : Duration();
    probation.length = next_backoff(probation_min, probation_max, previous);
    probation.passed = false;
  } else if (input.test.has_succeeded()) {
    probation.passed = true;
  }
  probation.relapse_until = now + relapse_within;

  const bool may_start = is_new_fault || input.test.state == StepState::ready;
  if (!probation.passed && may_start)
    decision.test = {TestDisk{.seconds = probation.length / 1s,
                              .crawl_ms = crawl_ms(disk, input.daemon.pool.status)},
                     "the disk is taken out"};
}

// Returns PoolNode::unreachable.
std::vector<NodeName> decide_links(const DiskInput& input, DiskDecision& decision) {
  const MonoTime now = input.daemon.now;
  auto before = std::exchange(decision.memory.silent_since, {});
  if (known_disks(input.daemon).empty()) return {};
  decision.wake_at = std::min(decision.wake_at.value_or(MonoTime::max()), now + link_check_every);

  std::vector<NodeName> unreachable;
  for (const PoolNode& other : input.daemon.pool.status.nodes) {
    if (other.disk.empty() || !input.silent.contains(other.name)) continue;
    const MonoTime since = before.contains(other.name) ? before[other.name] : now;
    decision.memory.silent_since[other.name] = since;
    if (now - since >= unreachable_after) unreachable.push_back(other.name);
  }
  return unreachable;
}

}  // namespace

bool may_erase_monitor(const DaemonInput& input, const std::string& name,
                       const MonitorFacts* facts) {
  return name != wanted_monitor(input) && facts && facts->name == name && !facts->is_member;
}

MonitorDecision decide_monitor(const MonitorInput& input, MonitorMemory memory) {
  MonitorDecision decision{.memory = std::move(memory)};
  DaemonRound& round = decision.memory.round;
  decide_watch(input, decision);

  const std::string advice = " (check the disk of " + input.volumes_dir + ")";
  const bool has_nothing = input.record.ok() && !input.record->has_value();
  const bool is_idle = has_nothing && wanted_monitor(input.daemon).empty();
  const bool is_stopped = decision.memory.disk_state == "stopped";
  if (is_idle || is_stopped) {
    round = {};  // so the end of the daemon is no crash
    decision.problem = is_stopped ? "is stopped until its disk works" + advice : "";
    return decision;
  }

  DaemonInput daemon = input.daemon;
  const auto* facts = input.daemon.step.returned<MonitorFacts>();
  if (facts && facts->is_member)
    daemon.step.result =
        Status(Code::unavailable, "the monitor " + facts->name + " is still a member of Ceph");
  if (advance_round(round, daemon, common_goal(daemon, input.record.ok()), decision))
    decision.step = next_monitor_step(daemon, input.record);

  if (!round.outcome) return decision;
  if (!round.outcome->ok())
    decision.problem = "fails: " + round.outcome->message();
  else
    decision.problem = decision.memory.disk_state.empty() ? "" : "is slow" + advice;
  return decision;
}

bool may_erase_disk(const DaemonInput& input, const DiskRecord& record, const DiskFacts* facts) {
  return seems_purged(input, record) && facts && facts->uuid == record.uuid && facts->is_purged;
}

// The pool purges a disk that no node reports, so the report must come first.
bool may_create_disk(const DaemonInput& input, const DiskRecord& record) {
  return !record.number.has_value() && wants_disk(input) && input.pool.status.formed &&
         reported_entry(input).disk == record.uuid;
}

DiskDecision decide_disk(const DiskInput& input, DiskMemory memory) {
  DiskDecision decision{.memory = std::move(memory)};
  DaemonRound& round = decision.memory.round;
  const StoragePool& pool = input.daemon.pool;

  // The inspection for an earlier goal may have answered other questions.
  const std::string goal = disk_goal(input);
  DaemonInput daemon = input.daemon;
  if (goal != round.goal && daemon.step.returned<DiskFacts>()) daemon.step.result.reset();
  if (advance_round(round, daemon, goal, decision))
    decision.step = next_disk_step(daemon, input.record, space_for_disk(input));

  PoolNode entry = reported_entry(daemon);
  entry.name = daemon.node;
  entry.observedGeneration = pool.metadata.generation;
  entry.unreachable = decide_links(input, decision);
  entry.roundTripMilliseconds = static_cast<int32_t>(input.round_trip / 1ms);
  if (!pool.spec.id.empty()) {
    const bool has_record = input.record.ok() && input.record->has_value();
    entry.disk = has_record ? (*input.record)->uuid : "";
    const auto disk = std::ranges::find(pool.status.disks, entry.disk, &PoolDisk::uuid);
    if (disk != pool.status.disks.end()) {
      decide_probation(input, *disk, decision);
      entry.recoveredFrom = decision.memory.probation.passed ? disk->takenOutAt : 0;
    }
  }

  if (!round.outcome) return decision;
  entry.problem = round.outcome->message();
  entry.lacksCeph = round.outcome->code() == Code::not_found;
  entry.cephRelease = round.release;
  decision.report = std::move(entry);
  return decision;
}

}  // namespace shoal::replicated
