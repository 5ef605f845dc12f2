#include "schema/kinds/autoscaling/autoscaler_versions.hpp"

#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/autoscaling/autoscaling_v1.hpp"
#include "schema/kinds/autoscaling/autoscaling_v2.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal {
namespace {

namespace v1 = autoscaling;
namespace v2 = autoscaling_v2;

// The one metric that v1 has a field for: the average CPU usage as a percentage.
template <class Metric, class Usage>
const int32_t* cpu_usage(const Metric& metric, Usage usage) {
  if (metric.type != "Resource" || !metric.resource || metric.resource->name != "cpu")
    return nullptr;
  const auto& value = usage(*metric.resource).averageUtilization;
  return value ? &*value : nullptr;
}
const int32_t* cpu_target(const v2::MetricSpec& metric) {
  return cpu_usage(metric, [](const auto& resource) -> auto& { return resource.target; });
}
const int32_t* cpu_current(const v2::MetricStatus& metric) {
  return cpu_usage(metric, [](const auto& resource) -> auto& { return resource.current; });
}

template <class T>
json::Value tree_of_part(const T& value) {
  auto tree = json::parse(as_json(value));
  return tree.ok() ? std::move(*tree) : json::Value();
}

// `part` is set for metrics, which have another form in v1.
template <class T>
void put_list(const std::vector<T>& list, std::string_view key, std::optional<MetricPart> part,
              meta::ObjectMeta& metadata) {
  json::Array elements;
  for (const T& element : list)
    elements.push_back(part ? metric_to_v1(tree_of_part(element), *part) : tree_of_part(element));
  if (!elements.empty()) metadata.annotations[key] = json::print(json::Value(std::move(elements)));
}

// Removes the annotation and returns its content; null if it is missing or no JSON.
json::Value take_annotation(std::string_view key, meta::ObjectMeta& metadata) {
  const std::string* text = metadata.annotations.get(key);
  if (!text) return {};
  auto tree = json::parse(*text);
  metadata.annotations.erase(key);
  return tree.ok() ? std::move(*tree) : json::Value();
}

// Invalid elements, which a client may have written, are left out.
template <class T>
std::vector<T> take_list(std::string_view key, std::optional<MetricPart> part,
                         meta::ObjectMeta& metadata) {
  std::vector<T> list;
  const json::Value tree = take_annotation(key, metadata);
  if (!tree.is_array()) return list;
  for (const json::Value& element : tree.elements())
    if (!schema::decode_json_tree(part ? metric_from_v1(element, *part) : element, T::descriptor(),
                                  &list.emplace_back())
             .ok())
      list.pop_back();
  return list;
}

void autoscaler_from_stored(const schema::Box& stored, schema::Box& object) {
  const auto& from = stored.as<v2::HorizontalPodAutoscaler>();
  auto& to = object.as<v1::HorizontalPodAutoscaler>();
  to.metadata = from.metadata;
  to.spec.scaleTargetRef = {from.spec.scaleTargetRef.kind, from.spec.scaleTargetRef.name,
                            from.spec.scaleTargetRef.apiVersion};
  to.spec.minReplicas = from.spec.minReplicas;
  to.spec.maxReplicas = from.spec.maxReplicas;
  std::vector<v2::MetricSpec> others;
  for (const auto& metric : from.spec.metrics) {
    const int32_t* cpu = cpu_target(metric);
    if (cpu && !to.spec.targetCPUUtilizationPercentage)
      to.spec.targetCPUUtilizationPercentage = *cpu;
    else
      others.push_back(metric);
  }
  to.status.observedGeneration = from.status.observedGeneration;
  to.status.lastScaleTime = from.status.lastScaleTime;
  to.status.currentReplicas = from.status.currentReplicas;
  to.status.desiredReplicas = from.status.desiredReplicas;
  for (const auto& metric : from.status.currentMetrics)
    if (const int32_t* cpu = cpu_current(metric)) to.status.currentCPUUtilizationPercentage = *cpu;
  put_list(others, metrics_key, MetricPart::spec, to.metadata);
  put_list(from.status.currentMetrics, current_metrics_key, MetricPart::status, to.metadata);
  put_list(from.status.conditions, conditions_key, std::nullopt, to.metadata);
  if (from.spec.behavior)
    to.metadata.annotations[behavior_key] =
        json::print(behavior_to_v1(tree_of_part(*from.spec.behavior)));
}

v2::MetricSpec cpu_metric(int32_t target) {
  v2::MetricSpec metric;
  metric.type = "Resource";
  auto& resource = metric.resource.emplace();
  resource.name = "cpu";
  resource.target.type = "Utilization";
  resource.target.averageUtilization = target;
  return metric;
}

void autoscaler_to_stored(const schema::Box& object, schema::Box& stored) {
  const auto& from = object.as<v1::HorizontalPodAutoscaler>();
  auto& to = stored.as<v2::HorizontalPodAutoscaler>();
  to.metadata = from.metadata;
  to.spec.scaleTargetRef = {from.spec.scaleTargetRef.kind, from.spec.scaleTargetRef.name,
                            from.spec.scaleTargetRef.apiVersion};
  to.spec.minReplicas = from.spec.minReplicas;
  to.spec.maxReplicas = from.spec.maxReplicas;
  to.spec.metrics = take_list<v2::MetricSpec>(metrics_key, MetricPart::spec, to.metadata);
  if (from.spec.targetCPUUtilizationPercentage || to.spec.metrics.empty())
    to.spec.metrics.push_back(
        cpu_metric(from.spec.targetCPUUtilizationPercentage.value_or(cpu_usage_default)));
  const json::Value behavior = behavior_from_v1(take_annotation(behavior_key, to.metadata));
  if (behavior.is_object() &&
      !schema::decode_json_tree(behavior, v2::HorizontalPodAutoscalerBehavior::descriptor(),
                                &to.spec.behavior.emplace())
           .ok())
    to.spec.behavior.reset();
  to.status.observedGeneration = from.status.observedGeneration;
  to.status.lastScaleTime = from.status.lastScaleTime;
  to.status.currentReplicas = from.status.currentReplicas;
  to.status.desiredReplicas = from.status.desiredReplicas;
  to.status.currentMetrics =
      take_list<v2::MetricStatus>(current_metrics_key, MetricPart::status, to.metadata);
  if (to.status.currentMetrics.empty() && from.status.currentCPUUtilizationPercentage) {
    auto& metric = to.status.currentMetrics.emplace_back();
    metric.type = "Resource";
    metric.resource.emplace().name = "cpu";
    metric.resource->current.averageUtilization = from.status.currentCPUUtilizationPercentage;
  }
  to.status.conditions =
      take_list<v2::HorizontalPodAutoscalerCondition>(conditions_key, std::nullopt, to.metadata);
}

}  // namespace

const Conversion autoscaler_conversion{&v2::HorizontalPodAutoscaler::descriptor(),
                                       autoscaler_from_stored, autoscaler_to_stored};

void take_cpu_usage_from_annotation(v1::HorizontalPodAutoscaler& autoscaler) {
  meta::ObjectMeta metadata = autoscaler.metadata;
  const auto metrics =
      take_list<v2::MetricStatus>(current_metrics_key, MetricPart::status, metadata);
  if (metrics.empty()) return;
  auto& usage = autoscaler.status.currentCPUUtilizationPercentage;
  usage.reset();
  for (const auto& metric : metrics)
    if (const int32_t* cpu = cpu_current(metric)) usage = *cpu;
}

}  // namespace shoal
