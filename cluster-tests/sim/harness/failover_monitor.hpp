#pragma once
// FailoverMonitor supplies the checkers of failover and of pods
// (actors/chaos/checkers/failover.hpp, checkers/pod_lifetimes.hpp) with facts. It samples the real
// health of the machines and what the cluster believes about them, and follows the committed
// changes of pods and members. One thread.

#include "cluster-tests/sim/checkers/pod_lifetimes.hpp"
#include "cluster-tests/sim/checkers/shared.hpp"
#include "cluster-tests/sim/harness/administrator.hpp"
#include "cluster-tests/sim/harness/standing_workloads.hpp"

namespace shoal::sim {

inline constexpr Duration sample_every = 100ms;

class FailoverMonitor {
 public:
  // Observes all later commits, so construct it before the cluster starts.
  FailoverMonitor(SimCluster& cluster, const Administrator& administrator,
                  const StandingWorkloads& workloads);

  void start();
  // A fault was injected that does not show in the health of any machine.
  void disturb() { disturbed_ = true; }
  size_t deaths_checked() const { return failover_.deaths_checked(); }

 private:
  void sample();
  Health health_of(size_t node);
  bool is_calm(const std::vector<NodeSample>& nodes);
  void add_beliefs(const objects::View& view, std::vector<NodeSample>& nodes);
  void committed(const store::Change& change);
  void pod_changed(const core::Pod* before, const core::Pod* after);

  SimCluster& cluster_;
  const Administrator& administrator_;
  const StandingWorkloads& workloads_;
  FailoverChecker failover_;
  PodLifetimes pods_;
  bool disturbed_ = false;
};

}  // namespace shoal::sim
