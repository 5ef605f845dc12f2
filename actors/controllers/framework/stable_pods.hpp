#pragma once
// StablePods tells whether a new pod has run long enough to replace an old one. A program that
// exits at once is Ready for some milliseconds if it has no readiness probe. The kubelet is too
// slow to report that, but our agent is not. So a pod counts only when it has been ready for a
// while, without a restart. The status of workloads does not depend on this. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

inline constexpr Duration stable_after = std::chrono::seconds(2);

class StablePods {
 public:
  // Construct one in each reconcile while pods are being replaced, and call stop() in the others.
  // It adds to `plan` when a pod will become stable.
  StablePods(const Inputs& inputs, objects::Plan& plan);
  static void stop(const Inputs& inputs);

  // Call this for the pod in every reconcile, or its timer restarts. Outlines suffice.
  bool contain(const core::Pod& pod);

 private:
  const Inputs& inputs_;
  objects::Plan& plan_;
  bool followed_before_;
};

// Whether the pod is not ready only because its node does not answer. It may still work, so a
// rollout must not take it down as a pod that is unavailable anyway.
bool awaits_its_node(const core::Pod& pod);
// Sets the pod's Ready condition to False on behalf of its node, which overwrites it when it
// returns.
void set_not_ready(core::Pod& pod, std::string_view reason, WallTime now);

}  // namespace shoal::controllers
