#pragma once
// SnapshotWindow limits how many parts of a snapshot may be in flight to a member at the same time.
// Parts delay urgent messages and writes in the queues and on the disks that they share. Two parts
// keep both sides busy; more only wait. Therefore the limit is reduced when parts take longer than
// they would alone, and increased when they do not. Pure; times are arguments.

#include <cstddef>

#include "schema/base/time.hpp"

namespace shoal::cluster {

inline constexpr size_t parts_inflight_max = 4;  // each part has one megabyte

class SnapshotWindow {
 public:
  size_t inflight_max() const { return allowed_; }
  // Call this when a part was accepted. `time` is the time since it was sent, and `inflight` the
  // number of parts that were in flight then, including this one.
  void taken(Duration time, size_t inflight);

 private:
  size_t allowed_ = 1;
  Duration alone_{};  // duration of a part that waits for no other; 0: not known yet
};

}  // namespace shoal::cluster
