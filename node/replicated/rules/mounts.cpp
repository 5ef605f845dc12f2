#include "node/replicated/rules/mounts.hpp"

#include "schema/base/backoff.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::replicated {
namespace {

// At a time on this node. Many new pods, or a pool that does not answer, can fill the places. Other
// volumes then wait; each step ends within 90 s.
constexpr int connects_max = 8;
constexpr Duration attach_pause_min = 500ms;
constexpr Duration attach_pause_max = 1min;
constexpr Duration stop_containers_pause = 100ms;

std::optional<int64_t> own_epoch(const MountInput& input) {
  if (!input.volume) return std::nullopt;
  const VolumeWriter& writer = input.volume->status.writer;
  if (writer.node != input.node || writer.phase == phase::fencing) return std::nullopt;
  return writer.epoch;
}

bool is_in_phase_mounted(const MountInput& input) {
  return input.volume && input.volume->status.writer.phase == phase::mounted;
}

void fail(MountDecision& decision, const std::string& error, MonoTime now) {
  decision.failure = error;
  note_failure(decision.memory, error, now);
}

void plan(MountDecision& decision, NodeStep kind, PlannedStep step) {
  decision.memory.last_step = kind;
  decision.step = std::move(step);
}

void plan_discard(const MountInput& input, const char* reason, MountDecision& decision) {
  plan(decision, NodeStep::discard, {DiscardVolume{.volume = input.name}, reason});
}

void decide_connect(const MountInput& input, MountDecision& decision) {
  MountMemory& memory = decision.memory;
  const Containers containers = decision.has_new_epoch ? Containers::may_run : input.containers;
  if (containers == Containers::may_run) {
    decision.stops_containers = input.now >= memory.stop_containers_at;
    if (decision.stops_containers)
      memory.stop_containers_at = input.now + stop_containers_pause;
    else
      decision.wake_at = memory.stop_containers_at;
  }

  const bool has_place = input.connects < connects_max;
  const bool has_paused = input.now >= memory.attach_at;
  if (containers != Containers::stopped || !input.has_pool || !has_place || !has_paused) return;
  const ConnectVolume request{.volume = input.name,
                              .uid = input.volume->metadata.uid,
                              .epoch = input.volume->status.writer.epoch};
  plan(decision, NodeStep::connect, {request, "the volume is assigned to this node"});
}

MountVolume mount_request(const ReplicatedVolume& volume) {
  const ReplicatedVolumeStatus& status = volume.status;
  SHOAL_INVARIANT(status.writer.phase != phase::assigned && !status.writer.client.empty(),
                  "a node mounts only after Raft has recorded its client");

  const std::string* repair = volume.metadata.annotations.get(repair_annotation);
  return {.volume = volume.metadata.name,
          .client = status.writer.client,
          .bytes = status.reservedBytes,
          .is_new = status.fileSystemBytes == 0,  // no pod starts before the size is recorded
          .repair = repair && *repair == "true",
          .for_restore = volume.spec.forRestore};
}

void decide_snapshot_removal(const MountInput& input, MountDecision& decision) {
  const bool is_mounted_here = decision.memory.epoch && is_in_phase_mounted(input);
  const bool may_start = input.has_pool && input.snapshot_removal.state == StepState::ready;
  if (is_mounted_here && input.has_abandoned_snapshot && may_start)
    decision.snapshot_removal = {DropSnapshot{.volume = input.name}, "a backup was killed"};
}

// Follows the state machine of the writer while no step runs.
void decide_next_step(const MountInput& input, MountDecision& decision) {
  MountMemory& memory = decision.memory;
  const std::optional<Attachment>& attachment = *input.attachment;

  // A failure of a mounted volume is one of its expansion. That is repeated once the status shows
  // the failure, and the pause has ended.
  const bool is_mounted = attachment && attachment->mounted_bytes > 0 && is_in_phase_mounted(input);
  if (is_mounted && input.volume->status.problem == memory.failure && input.now >= memory.attach_at)
    memory.failure.clear();

  const NodeDecision next = decide_on_node(input.node, input.volume, attachment, memory.failure);
  if (next.step == NodeStep::none) return decide_snapshot_removal(input, decision);
  if (next.step == NodeStep::connect) return decide_connect(input, decision);
  if (next.step == NodeStep::report) decision.status = next.status;
  if (input.step.state != StepState::ready) return;

  if (next.step == NodeStep::mount)
    plan(decision, next.step,
         {mount_request(*input.volume), "the file system is not mounted at its full size"});
  else if (next.step == NodeStep::release)
    plan(decision, next.step,
         {ReleaseVolume{.volume = input.name}, "the controller asks for the volume"});
  else if (next.step == NodeStep::discard)
    plan_discard(input, "the attachment is outdated or broken", decision);
}

}  // namespace

void note_failure(MountMemory& memory, const std::string& error, MonoTime now) {
  memory.failure = error;
  memory.pause = next_backoff(attach_pause_min, attach_pause_max, memory.pause);
  memory.attach_at = now + memory.pause;
}

bool may_discard(const MountInput& input, const MountMemory& previous) {
  const std::optional<int64_t> epoch = own_epoch(input);
  if (!epoch || input.client_hangs) return true;
  if (input.step.state == StepState::running) return epoch != previous.epoch;
  if (!input.attachment.ok() || !input.attachment->has_value()) return false;

  const Attachment& attachment = **input.attachment;
  const bool is_current = attachment.uid == input.volume->metadata.uid &&
                          attachment.epoch == *epoch &&
                          attachment.client == input.volume->status.writer.client;
  return !is_current || attachment.client.empty() || attachment.mounted_bytes == 0;
}

MountDecision decide_mount(const MountInput& input, MountMemory previous) {
  MountDecision decision{.memory = std::move(previous)};
  MountMemory& memory = decision.memory;
  if (input.step.has_failed()) fail(decision, input.step.result->status().message(), input.now);
  if (input.step.has_succeeded() && memory.last_step == NodeStep::mount) memory.pause = {};

  decision.has_new_epoch = own_epoch(input) != memory.epoch;
  if (decision.has_new_epoch) {
    memory.epoch = own_epoch(input);
    memory.failure.clear();
  }

  const bool step_runs = input.step.state == StepState::running;
  if (step_runs && decision.has_new_epoch) {
    plan_discard(input, "the running step belongs to another epoch", decision);
  } else if (input.client_hangs) {
    fail(decision, "the client of the volume hung, and is replaced", input.now);
    plan_discard(input, "the client hangs", decision);
  } else if (!step_runs && input.attachment.ok()) {
    decide_next_step(input, decision);
  }

  if (!decision.wake_at && input.now < memory.attach_at) decision.wake_at = memory.attach_at;
  return decision;
}

}  // namespace shoal::replicated
