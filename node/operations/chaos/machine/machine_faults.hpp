#pragma once
// The families of disk faults and of clock faults (docs/reference/faults.md). Both exist only
// within the process, and end by themselves at their deadline.

#include <functional>
#include <memory>

#include "actors/chaos/faults/family.hpp"

namespace shoal {
class SkewedClock;
}
namespace shoal::engine {
class FaultyDisk;
}

namespace shoal::chaos {

struct DiskFaultSetup {
  engine::FaultyDisk* disk = nullptr;  // of the log; must outlive the family
  bool has_log = true;                 // false on a worker
  bool is_restarted = true;            // a guard restarts the process when a write has failed
  std::string folder;                  // an existing folder that survives the process
};
std::unique_ptr<Family> make_disk_faults(DiskFaultSetup setup);

// `clock` must outlive the result. `began` is called with the name of each fault once it has skewed
// the clock.
std::unique_ptr<Family> make_clock_faults(SkewedClock& clock,
                                          std::function<void(const std::string&)> began);

}  // namespace shoal::chaos
