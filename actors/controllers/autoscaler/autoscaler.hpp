#pragma once
// AutoscalerController carries out HorizontalPodAutoscalers. Every 15 seconds, it computes the
// replicas that each metric asks for (recommendation.hpp), applies the behavior to the largest of
// them (behavior.hpp), and scales the target, which may be of any kind with a scale subresource.
// The target and the status of the autoscaler change in one transaction. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "schema/kinds/autoscaling/autoscaling_v2.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

struct AutoscalerController {
  static constexpr std::string_view name = "horizontal-pod-autoscaler";
  using Primary = autoscaling_v2::HorizontalPodAutoscaler;

  struct Target {
    AnyObject object;
    int32_t replicas = 0;
    std::string selector;
  };
  struct Observed {
    objects::Typed<Primary> autoscaler;
    Result<Target> target = Target();
    std::vector<objects::Typed<core::Pod>> pods;     // the pods that the target selects
    std::vector<std::string> conflicting;            // other autoscalers with the same target
    std::vector<Result<std::string>> adapter_paths;  // one for each metric
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches() { return {}; }
};

}  // namespace shoal::controllers
