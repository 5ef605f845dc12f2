#pragma once
// autoscaling/v1 keeps the metrics and the behavior of an autoscaler in annotations, in older
// forms. These functions convert between their JSON and that of autoscaling/v2. Pure; they accept
// any input.

#include "schema/base/json/value.hpp"

namespace shoal {

enum class MetricPart : uint8_t { spec, status };
json::Value metric_to_v1(const json::Value& metric, MetricPart part);
json::Value metric_from_v1(const json::Value& metric, MetricPart part);

// In v1, the names of the fields begin with a capital letter.
json::Value behavior_to_v1(const json::Value& behavior);
json::Value behavior_from_v1(const json::Value& behavior);

}  // namespace shoal
