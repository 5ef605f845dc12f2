#pragma once
// Computes the number of replicas at which one metric of an autoscaler would meet its target. Pods
// without a usable sample are assumed to oppose the change: they count as idle for scaling up, and
// as busy for scaling down. Pure.

#include "actors/cluster/usage/usage.hpp"
#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/autoscaling/autoscaling_v2.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

struct Recommendation {
  int32_t replicas = 0;
  std::string metric;  // "cpu resource utilization (percentage of request)"
  autoscaling_v2::MetricStatus status;
};

// The message of an error is meant for the condition ScalingActive.
Result<Recommendation> recommend(const autoscaling_v2::HorizontalPodAutoscalerSpec& spec,
                                 const autoscaling_v2::MetricSpec& metric,
                                 const Result<std::string>& adapter_path, int32_t current,
                                 const std::vector<objects::Typed<core::Pod>>& pods,
                                 const Inputs& inputs);

}  // namespace shoal::controllers
