#include "actors/controllers/autoscaler/recommendation.hpp"

#include <algorithm>
#include <cmath>

#include "actors/controllers/autoscaler/adapter_metrics.hpp"
#include "actors/controllers/framework/pod_facts.hpp"

namespace shoal::controllers {
namespace {

constexpr double default_tolerance = 0.1;
constexpr double rounding_error = 1e-9;
// A pod that has not been ready since this long after its start is considered never to have been.
constexpr int64_t initial_readiness_s = 30;

// A metric of the type Resource, ContainerResource or Pods. Amounts are thousandths or bytes.
struct Gauge {
  std::string resource;
  std::string container;  // empty: all containers
  autoscaling_v2::MetricTarget target;
  const usage::Readings* readings = nullptr;  // null: the nodes measure it

  bool is_cpu() const { return resource == "cpu"; }
  bool is_custom() const { return readings && resource.empty(); }
  bool in_thousandths() const { return is_cpu() || is_custom(); }
  bool is_relative() const { return !target.averageValue; }
  bool covers(const std::string& name) const { return container.empty() || container == name; }
  double amount(const api::Quantity& of) const {
    return double(in_thousandths() ? of.milli_value() : of.value());
  }
};

Result<double> request_of(const core::Pod& pod, const Gauge& gauge) {
  if (gauge.container.empty() && pod.spec.resources)
    if (const auto* whole = pod.spec.resources->requests.get(gauge.resource))
      return gauge.amount(*whole);
  double sum = 0;
  for (const auto* list : {&pod.spec.containers, &pod.spec.initContainers}) {
    for (const auto& container : *list) {
      const bool keeps_running =
          list == &pod.spec.containers || container.restartPolicy == "Always";
      if (!keeps_running || !gauge.covers(container.name)) continue;
      const auto* request = container.resources.requests.get(gauge.resource);
      if (!request)
        return Status(Code::invalid, "missing request for " + gauge.resource + " in container " +
                                         container.name + " of Pod " + pod.metadata.name);
      sum += gauge.amount(*request);
    }
  }
  return sum;
}

std::optional<usage::PodUsage> sample_of(const core::Pod& pod, const Gauge& gauge,
                                         const Inputs& inputs) {
  if (gauge.is_custom()) return std::nullopt;
  if (gauge.readings) return usage_in(*gauge.readings, pod.metadata.name);
  if (!inputs.usage || !inputs.usage->pods.contains(pod.metadata.uid)) return std::nullopt;
  return inputs.usage->pods.at(pod.metadata.uid);
}

std::optional<double> used_by(const usage::PodUsage& pod, const Gauge& gauge) {
  if (!gauge.is_cpu() && gauge.resource != "memory") return std::nullopt;
  std::optional<double> sum;
  for (const auto& [name, used] : pod.containers)
    if (gauge.covers(name))
      sum = sum.value_or(0) + double(gauge.is_cpu() ? used.cpu_milli : used.memory_bytes);
  return sum;
}

// The CPU that a program uses while it starts says nothing about its load. A pod that lost its
// readiness later may be overloaded, so it counts.
bool is_starting(const core::Pod& pod, Duration window, const Inputs& inputs) {
  const auto* ready = condition_of(pod, "Ready");
  if (!ready) return true;
  if (ready->status != "True")
    return pod.status.startTime.is_zero() ||
           ready->lastTransitionTime.unix_s() < pod.status.startTime.unix_s() + initial_readiness_s;
  const auto since =
      inputs.times->stamped("ready " + pod.metadata.uid, wall_of(ready->lastTransitionTime));
  return inputs.now < since + window;
}

struct PodGroup {
  double pods = 0, used = 0, requested = 0;
  double target = 0;  // what these pods would use if they met the target
};
struct PodGroups {
  PodGroup measured, missing, starting;
};

Result<PodGroups> group_pods(const std::vector<objects::Typed<core::Pod>>& pods, const Gauge& gauge,
                             const Inputs& inputs) {
  PodGroups groups;
  for (const auto& pod : pods) {
    if (!is_active(*pod)) continue;
    const auto sample = sample_of(*pod, gauge, inputs);
    auto used = sample ? used_by(*sample, gauge) : std::nullopt;
    if (gauge.is_custom() && gauge.readings->contains(pod->metadata.name))
      used = gauge.readings->at(pod->metadata.name);
    const bool starting = pod->status.phase == "Pending" ||
                          (used && gauge.is_cpu() && is_starting(*pod, sample->window, inputs));
    PodGroup& group = starting ? groups.starting : used ? groups.measured : groups.missing;
    group.pods += 1;
    group.used += used.value_or(0);
    if (gauge.is_relative()) {
      SHOAL_ASSIGN(const double request, request_of(*pod, gauge));
      group.requested += request;
      group.target += request * gauge.target.averageUtilization.value_or(0) / 100;
    } else {
      group.target += gauge.amount(*gauge.target.averageValue);
    }
  }
  if (groups.measured.pods == 0 && (groups.starting.pods > 0 || gauge.is_custom()))
    return Status(Code::unavailable,
                  "did not receive metrics for targeted pods (pods might be unready)");
  if (groups.measured.pods == 0)
    return Status(Code::unavailable, "unable to get metrics for resource " + gauge.resource +
                                         ": no metrics returned from resource metrics API");
  if (groups.measured.target <= 0)
    return Status(Code::invalid, "the requests or the target are zero");
  return groups;
}

bool is_tolerated(const autoscaling_v2::HorizontalPodAutoscalerSpec& spec, double ratio) {
  double tolerance = default_tolerance;
  if (spec.behavior) {
    const auto& rules = ratio > 1 ? spec.behavior->scaleUp : spec.behavior->scaleDown;
    if (rules && rules->tolerance) tolerance = double(rules->tolerance->milli_value()) / 1000;
  }
  return std::abs(ratio - 1) <= tolerance + rounding_error;
}

int32_t saturated(double number) {
  return int32_t(std::clamp<double>(number, 0, INT32_MAX));
}

int64_t as_integer(double amount) {
  return int64_t(std::clamp(amount, -9e18, 9e18));
}

int32_t replicas_for(const autoscaling_v2::HorizontalPodAutoscalerSpec& spec,
                     const PodGroups& groups, int32_t current) {
  const auto& [measured, missing, starting] = groups;
  const bool up = measured.used > measured.target;
  const double used = measured.used + (up ? 0 : std::max(missing.target, missing.requested));
  const double target = measured.target + missing.target + (up ? starting.target : 0);
  const double pods = measured.pods + missing.pods + (up ? starting.pods : 0);
  const double ratio = used / target;
  if (is_tolerated(spec, ratio) || (ratio > 1) != up) return current;
  const int32_t replicas = saturated(std::ceil(ratio * pods - rounding_error));
  return up ? std::max(replicas, current) : std::min(replicas, current);
}

autoscaling_v2::MetricValueStatus value_of(const PodGroup& measured, const Gauge& gauge) {
  autoscaling_v2::MetricValueStatus value;
  const auto average = as_integer(measured.used / measured.pods);
  value.averageValue =
      gauge.in_thousandths() ? api::Quantity::milli(average) : api::Quantity::of(average);
  if (gauge.is_relative())
    value.averageUtilization = saturated(measured.used * 100 / measured.requested);
  return value;
}

// For the types Object and External, which have one value for the whole target.
Result<Recommendation> recommend_from_total(const autoscaling_v2::HorizontalPodAutoscalerSpec& spec,
                                            const autoscaling_v2::MetricSpec& metric, double total,
                                            int32_t current, double ready_pods) {
  const auto& target = metric.external ? metric.external->target : metric.object->target;
  const bool per_pod = target.averageValue && (target.type == "AverageValue" || !target.value);
  const auto goal = (per_pod ? target.averageValue : target.value).value_or(api::Quantity());
  if (goal.milli_value() <= 0) return Status(Code::invalid, "the target is zero");
  if (!per_pod && current > 0 && ready_pods == 0)
    return Status(Code::unavailable, "no pod is ready");
  const double share = per_pod ? total / std::max(current, 1) : total;
  const double ratio = share / double(goal.milli_value());
  const double pods = current == 0 ? 1 : per_pod ? current : ready_pods;
  Recommendation result{.replicas = current};
  if (current == 0 || !is_tolerated(spec, ratio))
    result.replicas = saturated(std::ceil(ratio * pods - rounding_error));
  if (ratio > 1) result.replicas = std::max(result.replicas, current);
  autoscaling_v2::MetricValueStatus value;
  (per_pod ? value.averageValue : value.value) = api::Quantity::milli(as_integer(std::ceil(share)));
  if (const auto& source = metric.external) {
    result.metric = "external metric " + source->metric.name;
    result.status.external.emplace() = {source->metric, value};
  } else {
    const auto& object = metric.object->describedObject;
    result.metric = object.kind + " metric " + metric.object->metric.name;
    result.status.object.emplace() = {metric.object->metric, value, object};
  }
  result.status.type = metric.type;
  return result;
}

Result<const usage::Readings*> readings_of(const std::string& path, const Inputs& inputs) {
  if (!inputs.usage || !inputs.usage->readings.contains(path))
    return Status(Code::unavailable, "the metric has not been read");
  const auto& readings = inputs.usage->readings.at(path);
  SHOAL_TRY(readings);
  return &*readings;
}

Result<Recommendation> recommend_from_adapter(
    const autoscaling_v2::HorizontalPodAutoscalerSpec& spec,
    const autoscaling_v2::MetricSpec& metric, const std::string& path, int32_t current,
    const std::vector<objects::Typed<core::Pod>>& pods, const Inputs& inputs) {
  SHOAL_ASSIGN(const usage::Readings* readings, readings_of(path, inputs));
  if (!metric.pods) {
    const auto ready =
        std::ranges::count_if(pods, [](auto& pod) { return is_active(*pod) && is_ready(*pod); });
    return recommend_from_total(spec, metric, readings->begin()->second, current, double(ready));
  }
  const Gauge gauge{.target = metric.pods->target, .readings = readings};
  SHOAL_ASSIGN(const auto groups, group_pods(pods, gauge, inputs));
  Recommendation result{replicas_for(spec, groups, current),
                        "pods metric " + metric.pods->metric.name};
  result.status.type = metric.type;
  result.status.pods.emplace() = {metric.pods->metric, value_of(groups.measured, gauge)};
  return result;
}

}  // namespace

Result<Recommendation> recommend(const autoscaling_v2::HorizontalPodAutoscalerSpec& spec,
                                 const autoscaling_v2::MetricSpec& metric,
                                 const Result<std::string>& adapter_path, int32_t current,
                                 const std::vector<objects::Typed<core::Pod>>& pods,
                                 const Inputs& inputs) {
  const auto& single = metric.containerResource;
  SHOAL_TRY(adapter_path);
  if (!metric.resource && !single)
    return recommend_from_adapter(spec, metric, *adapter_path, current, pods, inputs);
  Gauge gauge = single ? Gauge{single->name, single->container, single->target}
                       : Gauge{metric.resource->name, "", metric.resource->target};
  if (!adapter_path->empty()) {
    SHOAL_ASSIGN(gauge.readings, readings_of(*adapter_path, inputs));
  }
  const auto groups = group_pods(pods, gauge, inputs);
  if (!groups.ok())
    return Status(groups.status().code(),
                  "failed to get " + gauge.resource +
                      (gauge.is_relative() ? " utilization: " : " usage: ") +
                      groups.status().message());
  Recommendation result;
  result.replicas = replicas_for(spec, *groups, current);
  result.metric = gauge.resource + (single ? " container resource" : " resource") +
                  (gauge.is_relative() ? " utilization (percentage of request)" : "");
  result.status.type = metric.type;
  const auto value = value_of(groups->measured, gauge);
  if (single)
    result.status.containerResource.emplace() = {gauge.resource, value, gauge.container};
  else
    result.status.resource.emplace() = {gauge.resource, value};
  return result;
}

}  // namespace shoal::controllers
