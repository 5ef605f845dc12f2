#pragma once
// OrphanPodController removes the tracking finalizer from pods that no Job will count: the Job was
// deleted or is finished, or it does not own the pod any more. Without this, such pods could never
// be deleted.
//
// It reconciles single pods after a change, and all pods of a namespace when its shard starts and
// when the namespace changes. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/job/job_pods.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {

inline constexpr size_t orphan_pods_at_once_max = 256;

struct OrphanPodController {
  static constexpr std::string_view name = "job-orphan-pod";
  using Primary = core::Namespace;
  struct Observed {
    JobPods orphans;    // at most orphan_pods_at_once_max
    bool more = false;  // there are further ones
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
