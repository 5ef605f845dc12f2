#pragma once
// The faults of pods. The family of pods finds the pod, and passes each fault on to one of these.

#include <memory>

#include "actors/chaos/faults/family.hpp"
#include "node/guard/process_id.hpp"
#include "node/runtime/shim/protocol/cgroup_layout.hpp"

namespace shoal::core {
struct Container;
struct Pod;
}  // namespace shoal::core

namespace shoal::chaos {

struct RunningContainer {
  const core::Container* object;
  std::string cgroup;  // relative to the root of each hierarchy
  guard::ProcessId oldest;
};

// A pod that has processes on this node.
struct RunningPod {
  const core::Pod& object;
  std::string cgroup;                        // relative to the root of each hierarchy
  std::vector<guard::ProcessId> processes;   // the oldest comes first; never empty
  std::vector<RunningContainer> containers;  // with spec.container, exactly that one
};

// The functions have the contracts of those of Family.
class PodFault {
 public:
  virtual ~PodFault() = default;
  virtual Status prepare(ActiveFault& fault, const RunningPod& pod) = 0;
  virtual Status begin(ActiveFault& fault) = 0;
  virtual void observe(ActiveFault& fault) = 0;
  virtual Status end(ActiveFault& fault) = 0;
  virtual Status adopt(ActiveFault& fault) = 0;
};

std::unique_ptr<PodFault> make_pod_network_fault(shim::CgroupLayout layout);
std::unique_ptr<PodFault> make_pod_link_fault();
std::unique_ptr<PodFault> make_pod_volume_fault(shim::CgroupLayout layout);
std::unique_ptr<PodFault> make_pod_stress_fault(shim::CgroupLayout layout);

// Returns a line of the memo, or an empty string.
std::string memo_line(const ActiveFault& fault, size_t number);
// Returns the error for a pod that the fault cannot affect. `why` begins with a verb.
Status refuse_pod(const ActiveFault& fault, const std::string& why);

}  // namespace shoal::chaos
