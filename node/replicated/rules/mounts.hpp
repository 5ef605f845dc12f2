#pragma once
// Decides the next step for a volume that a node has or should have. decide_on_node()
// (actors/controllers/replicated/attachment.hpp) is the state machine of the writer. This file adds
// what only a real node needs: pauses, limits, and the end of steps and clients that hang. Pure.

#include "actors/controllers/replicated/attachment.hpp"
#include "node/replicated/messages/steps.hpp"

namespace shoal::replicated {

// The containers of the pods that may use the volume. Before the node connects, they can only have
// the mount of an earlier epoch, so they must be stopped.
enum class Containers : uint8_t {
  may_run,
  asked,  // the runtime has not answered yet
  stopped,
};

struct MountInput {
  std::string node;
  std::string name;                          // of the volume
  const ReplicatedVolume* volume = nullptr;  // null if it does not exist
  StepStatus step;
  // What the node has of the volume, or why that cannot be read. Ignored while a step runs.
  Result<std::optional<Attachment>> attachment;
  bool client_hangs = false;
  Containers containers = Containers::may_run;  // in the epoch of MountMemory
  bool has_pool = false;
  int connects = 0;  // the steps of this kind that run on the node
  // A backup was killed, so the image may have its snapshot, and the file system may be frozen.
  bool has_abandoned_snapshot = false;
  StepStatus snapshot_removal;  // runs beside `step`, so it delays no release
  MonoTime now;
};

struct MountMemory {
  std::optional<int64_t> epoch;  // for which this node is the writer; not set: it is not the writer
  NodeStep last_step = NodeStep::none;  // the one that runs, or has run last
  std::string failure;                  // the error of the last failed step in this epoch, or empty
  // These two slow down attachments and expansions after a failure, also across epochs. Each
  // attachment costs an entry in Ceph's blocklist. A successful mount resets the pause.
  Duration pause{};
  MonoTime attach_at;
  MonoTime stop_containers_at;  // the runtime is not asked again before this time
};

struct MountDecision {
  MountMemory memory;
  bool has_new_epoch = false;       // MountInput::containers must begin anew
  std::optional<PlannedStep> step;  // only a DiscardVolume replaces a step that runs
  std::optional<PlannedStep> snapshot_removal;
  std::optional<ReplicatedVolumeStatus> status;  // to write
  bool stops_containers = false;
  std::string failure;  // one that has just happened, or empty
  std::optional<MonoTime> wake_at;
};

MountDecision decide_mount(const MountInput& input, MountMemory memory);

// Whether the node may end its client without a flush, which loses the data that pods have not
// synced. That holds unless the volume's current writer has a working mount here.
bool may_discard(const MountInput& input, const MountMemory& previous);

// Notes a failure of an attachment, including one of the Sync itself.
void note_failure(MountMemory& memory, const std::string& error, MonoTime now);

}  // namespace shoal::replicated
