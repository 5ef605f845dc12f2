#pragma once
// Compares the free resources of a node with its thresholds. Pure.

#include <optional>
#include <set>

#include "node/agent/resources/eviction/policy/policy.hpp"

namespace shoal::agent {

// Says where images and writable layers are, relative to the disk with logs and emptyDir volumes.
enum class ImageLocation {
  same_disk,
  other_disk,
  none,     // the runtime has no image folder that the node can see
  unknown,  // the runtime has not answered yet
};

struct Level {
  int64_t available = 0, capacity = 0;
};
struct Levels {
  std::map<Signal, Level> of;  // lacks what could not be measured
  ImageLocation images = ImageLocation::same_disk;
};

using Pressures = std::set<std::string>;  // types of Node conditions, such as MemoryPressure
const char* condition_of(Signal signal);
const char* resource_of(Signal signal);  // the name in Events
inline bool is_disk(Signal signal) {
  return signal >= Signal::node_bytes;
}

// A resource for which a pod must be evicted now.
struct Shortage {
  Signal signal = Signal::memory;
  int64_t threshold = 0, available = 0;
  Duration grace_max = 1s;
  ImageLocation images = ImageLocation::same_disk;
  bool receding = false;  // the disk has gained room since the previous measurement
};

// Records how long each threshold has been met.
class PressureHistory {
 public:
  // Continues a condition that was reported before a restart.
  void resume(const std::string& condition, MonoTime now) { last_met_[condition] = now; }
  std::optional<Shortage> observe(const ResourcePolicy& policy, const Levels& levels, MonoTime now);
  Pressures conditions() const;

 private:
  Levels previous_;
  std::map<Signal, MonoTime> soft_since_;
  std::map<std::string, MonoTime> last_met_;
};

}  // namespace shoal::agent
