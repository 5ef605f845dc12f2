#pragma once
// Autoscalers of version v1 are stored as v2. Fields that v1 lacks are kept in annotations, so that
// a client that reads and writes v1 loses nothing.

#include "schema/base/json/value.hpp"
#include "schema/kinds/autoscaling/autoscaling_v1.hpp"
#include "schema/kinds/common/behaviour.hpp"

namespace shoal {

inline constexpr int32_t cpu_usage_default = 80;  // percent, for an autoscaler without metrics

// The annotations of v1 that stand for fields of the spec, and those for fields of the status.
inline constexpr std::string_view metrics_key = "autoscaling.alpha.kubernetes.io/metrics",
                                  behavior_key = "autoscaling.alpha.kubernetes.io/behavior";
inline constexpr std::string_view current_metrics_key =
                                      "autoscaling.alpha.kubernetes.io/current-metrics",
                                  conditions_key = "autoscaling.alpha.kubernetes.io/conditions";

extern const Conversion autoscaler_conversion;

// If the annotation lists current metrics, only they are stored. Sets the status's CPU usage to
// what a later read will show.
void take_cpu_usage_from_annotation(autoscaling::HorizontalPodAutoscaler& autoscaler);

// autoscaling/v1 keeps the metrics and the behavior of an autoscaler in annotations, in older
// forms. These functions convert between their JSON and that of autoscaling/v2. Pure; they accept
// any input.
enum class MetricPart : uint8_t { spec, status };
json::Value metric_to_v1(const json::Value& metric, MetricPart part);
json::Value metric_from_v1(const json::Value& metric, MetricPart part);

// In v1, the names of the fields begin with a capital letter.
json::Value behavior_to_v1(const json::Value& behavior);
json::Value behavior_from_v1(const json::Value& behavior);

}  // namespace shoal
