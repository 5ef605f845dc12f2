#pragma once
// The state machine that gives a volume one writer at a time. Each change replaces exactly the
// version of the ReplicatedVolume from which it was decided. Pure.
//
//   (none)    -> Assigned    the controller has chosen a node
//   Assigned  -> Connected   the node has started a client, which has not written yet
//   Connected -> Mounted     the node has mounted the file system
//   ...       -> Releasing   the controller asks the node to flush and unmount
//   ...       -> Fencing     the node has ended its client, or the controller has given up on it
//   Fencing   -> (none)      Ceph has blocked the client; the next epoch begins

#include <optional>

#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::replicated {

// Returns the name of its ReplicatedVolume, or "" if the volume has another driver.
std::string handle_of(const core::PersistentVolume& volume);

inline constexpr int32_t nearly_full_percent = 90;  // also in the alert ShoalVolumeAlmostFull

// What a node has of a volume. It survives a restart of shoald.
struct Attachment {
  std::string uid;  // of the ReplicatedVolume
  int64_t epoch = 0;
  std::string client;         // empty: it has not connected, or has died
  int64_t mounted_bytes = 0;  // the size of the file system; 0: not mounted
  int32_t used_percent = 0;   // these two are as in ReplicatedVolumeStatus
  bool stalled = false;
};

enum class NodeStep : uint8_t {
  none,
  connect,  // start a client for this epoch
  mount,    // create, mount or enlarge the file system
  release,  // flush, and then discard
  discard,  // end the client and unmount
  report,   // write NodeDecision::status
};
struct NodeDecision {
  NodeStep step = NodeStep::none;
  ReplicatedVolumeStatus status = {};
};

// `volume` is null if it does not exist, and may be outdated. `failure` is the error of the node's
// last step for this epoch, or empty; the caller forgets it when the step is to be repeated.
NodeDecision decide_on_node(const std::string& node, const ReplicatedVolume* volume,
                            const std::optional<Attachment>& attachment,
                            const std::string& failure);

// Returns the status to write once Ceph has blocked the client of a volume in the phase Fencing.
ReplicatedVolumeStatus after_fence(ReplicatedVolumeStatus status);

}  // namespace shoal::replicated
