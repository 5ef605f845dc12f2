#pragma once
// PodLimits is the part of a pod's actor that enforces the limits of the pod as a whole, and
// carries out evictions.

#include "node/agent/pod/local_pod.hpp"

namespace shoal::agent {

inline constexpr Duration measure_gap = 10s;  // between two measurements of the pod's files

class PodLimits {
 public:
  explicit PodLimits(LocalPod& pod) : pod_(pod) {}

  // Call this before the actions of a reconciliation, because a container must fit into the pod's
  // cgroup.
  void enforce(const PodPtr& pod);
  void finish_shutdown(const core::Pod& pod, bool waits_for_drivers);
  // The next call of enforce() applies the limits again.
  void forget_applied() { applied_.reset(); }

  void on(const SandboxLimited& m);
  void on(const StorageMeasured& m);

 private:
  void begin_eviction(const Eviction& eviction);
  void limit_sandbox(const core::Pod& pod);
  void check_storage(const PodPtr& pod);

  LocalPod& pod_;
  std::optional<runtime::Resources> applied_;  // as last sent to the runtime
  bool released_ = false;                      // the pod's storage has been released
  bool shutdown_finished_ = false;
  bool rank_recorded_ = false;
  bool measuring_ = false;
  MonoTime measured_{};
};

}  // namespace shoal::agent
