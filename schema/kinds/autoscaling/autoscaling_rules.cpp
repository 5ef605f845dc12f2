// Horizontal pod autoscalers, and disruption budgets.

#include <algorithm>

#include "schema/base/text.hpp"
#include "schema/kinds/apps/validation.hpp"
#include "schema/kinds/autoscaling/autoscaling_v2.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/resource_names.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/policy/disruption.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal {
namespace {

namespace v2 = autoscaling_v2;

constexpr int32_t window_max_s = 3600;
constexpr int32_t period_max_s = 1800;

void validate_reference(const v2::CrossVersionObjectReference& reference, const std::string& path,
                        FieldErrors& errors) {
  add_unless_valid(errors, path + ".kind", reference.kind, schema::check_path_segment);
  add_unless_valid(errors, path + ".name", reference.name, schema::check_path_segment);
  const std::string& version = reference.apiVersion;
  const auto parts = split_at(version, '/');
  const bool has_group = parts.size() == 2 && !parts.front().empty();
  if (parts.size() > 2)
    add_invalid(errors, path + ".apiVersion", version,
                {"unexpected GroupVersion string: " + version});
  else if (path.ends_with("scaleTargetRef") && !has_group &&
           reference.kind != "ReplicationController")
    add_invalid(errors, path + ".apiVersion", version, {"apiVersion must specify API group"});
}

void validate_metric_name(const v2::MetricIdentifier& metric, const std::string& path,
                          FieldErrors& errors) {
  if (metric.name.empty())
    errors.push_back(schema::required(path + ".name", "must specify a metric name"));
  else
    add_invalid(errors, path + ".name", metric.name, schema::check_path_segment(metric.name));
}

void validate_metric_target(const v2::MetricTarget& target, const std::string& path,
                            FieldErrors& errors) {
  constexpr std::string_view types[] = {"Utilization", "Value", "AverageValue"};
  if (target.type.empty())
    errors.push_back(schema::required(path + ".type", "must specify a metric target type"));
  if (std::ranges::find(types, target.type) == std::end(types))
    errors.push_back(schema::invalid(path + ".type", schema::quoted(target.type),
                                     "must be either Utilization, Value, or AverageValue"));
  const auto positive = [&](const std::optional<api::Quantity>& amount, const char* field) {
    if (amount && amount->sign() <= 0)
      errors.push_back(
          schema::invalid(path + field, schema::quoted(amount->to_string()), "must be positive"));
  };
  positive(target.value, ".value");
  positive(target.averageValue, ".averageValue");
  if (target.averageUtilization && *target.averageUtilization < 1)
    errors.push_back(schema::invalid(path + ".averageUtilization",
                                     std::to_string(*target.averageUtilization),
                                     "must be greater than 0"));
}

// For metrics of containers' resources.
void validate_usage(const std::string& name, const v2::MetricTarget& target,
                    const std::string& path, FieldErrors& errors) {
  if (name.empty())
    errors.push_back(schema::required(path + ".name", "must specify a resource name"));
  validate_metric_target(target, path + ".target", errors);
  if (!target.averageUtilization && !target.averageValue)
    errors.push_back(
        schema::required(path + ".target.averageUtilization",
                         "must set either a target raw value or a target utilization"));
  if (target.averageUtilization && target.averageValue)
    errors.push_back(
        schema::forbidden(path + ".target.averageValue",
                          "may not set both a target raw value and a target utilization"));
}

// For metrics of other objects and of other systems.
void validate_measured(const v2::MetricIdentifier& metric, const v2::MetricTarget& target,
                       const std::string& path, FieldErrors& errors) {
  validate_metric_name(metric, path + ".metric", errors);
  validate_metric_target(target, path + ".target", errors);
  if (!target.value && !target.averageValue)
    errors.push_back(
        schema::required(path + ".target.averageValue",
                         path.ends_with("object")
                             ? "must set either a target value or averageValue"
                             : "must set either a target value for metric or a per-pod target"));
}

void validate_source(const v2::MetricSpec& metric, std::string_view source, const std::string& path,
                     FieldErrors& errors) {
  if (source == "object") {
    validate_reference(metric.object->describedObject, path + ".describedObject", errors);
    validate_measured(metric.object->metric, metric.object->target, path, errors);
  } else if (source == "external") {
    const auto& target = metric.external->target;
    validate_measured(metric.external->metric, target, path, errors);
    if (target.value && target.averageValue)
      errors.push_back(
          schema::forbidden(path + ".target.value",
                            "may not set both a target value for metric and a per-pod target"));
  } else if (source == "pods") {
    const auto& target = metric.pods->target;
    validate_metric_name(metric.pods->metric, path + ".metric", errors);
    validate_metric_target(target, path + ".target", errors);
    if (!target.averageValue)
      errors.push_back(schema::required(path + ".target.averageValue",
                                        "must specify a positive target averageValue"));
  } else if (source == "resource") {
    validate_usage(metric.resource->name, metric.resource->target, path, errors);
  } else {
    const auto& [name, target, container] = *metric.containerResource;
    if (name.empty())
      errors.push_back(schema::required(path + ".name", "must specify a resource name"));
    else
      validate_resource_name(name, ResourceUse::container, path + ".name", errors);
    if (container.empty())
      errors.push_back(schema::required(path + ".container", "must specify a container"));
    else
      add_unless_valid(errors, path + ".container", container, schema::check_dns1123_label);
    validate_usage(name, target, path, errors);
  }
}

// Only the source that `type` names may be set. Like Kubernetes, this validates only the first
// source.
void validate_metric(const v2::MetricSpec& metric, const std::string& path, FieldErrors& errors) {
  struct Source {
    std::string_view type, field;
    bool set;
  };
  const Source sources[] = {
      {"Object", "object", metric.object.has_value()},
      {"External", "external", metric.external.has_value()},
      {"Pods", "pods", metric.pods.has_value()},
      {"Resource", "resource", metric.resource.has_value()},
      {"ContainerResource", "containerResource", metric.containerResource.has_value()}};
  const auto* expected = std::ranges::find(sources, std::string_view(metric.type), &Source::type);
  const bool known = expected != std::end(sources);
  if (metric.type.empty())
    errors.push_back(schema::required(path + ".type", "must specify a metric source type"));
  if (!known)
    errors.push_back(
        schema::not_supported(path + ".type", schema::quoted(metric.type),
                              {"ContainerResource", "External", "Object", "Pods", "Resource"}));
  const auto set = std::ranges::count(sources, true, &Source::set);
  const auto* first = std::ranges::find(sources, true, &Source::set);
  if (set != 0) validate_source(metric, first->field, join_path(path, first->field), errors);
  if (known && !expected->set)
    errors.push_back(schema::required(join_path(path, expected->field),
                                      "must populate information for the given metric source"));
  for (const Source& source : sources)
    if (set > 1 && source.set && (!known || &source != expected))
      errors.push_back(schema::forbidden(join_path(path, source.field),
                                         "must populate the given metric source only"));
}

void validate_scaling_rules(const v2::HPAScalingRules& rules, const std::string& path,
                            FieldErrors& errors) {
  const auto& window = rules.stabilizationWindowSeconds;
  const auto refuse = [&](const std::string& field, int32_t value, const char* why) {
    errors.push_back(schema::invalid(field, std::to_string(value), why));
  };
  if (window && *window < 0)
    refuse(path + ".stabilizationWindowSeconds", *window, "must be greater than or equal to zero");
  if (window && *window > window_max_s)
    refuse(path + ".stabilizationWindowSeconds", *window, "must be less than or equal to 3600");
  constexpr std::string_view choices[] = {"Disabled", "Max", "Min"};
  if (rules.selectPolicy && std::ranges::find(choices, *rules.selectPolicy) == std::end(choices))
    errors.push_back(schema::not_supported(
        path + ".selectPolicy", schema::quoted(*rules.selectPolicy), {"Disabled", "Max", "Min"}));
  if (rules.policies.empty())
    errors.push_back(schema::required(path + ".policies", "must specify at least one Policy"));
  for (size_t i = 0; i < rules.policies.size(); ++i) {
    const auto& policy = rules.policies[i];
    const std::string place = item_path(path, "policies", i);
    if (policy.type != "Pods" && policy.type != "Percent")
      errors.push_back(
          schema::not_supported(place + ".type", schema::quoted(policy.type), {"Percent", "Pods"}));
    if (policy.value <= 0) refuse(place + ".value", policy.value, "must be greater than zero");
    if (policy.periodSeconds <= 0)
      refuse(place + ".periodSeconds", policy.periodSeconds, "must be greater than zero");
    if (policy.periodSeconds > period_max_s)
      refuse(place + ".periodSeconds", policy.periodSeconds, "must be less than or equal to 1800");
  }
  if (rules.tolerance && rules.tolerance->sign() < 0)
    errors.push_back(schema::invalid(path + ".tolerance",
                                     schema::quoted(rules.tolerance->to_string()),
                                     "must be greater than or equal to 0"));
}

// Completes the rules of one direction of scaling if the user sets only a part of them.
void default_scaling_rules(schema::Boxed<v2::HPAScalingRules>& rules, bool up) {
  constexpr int32_t period_s = 15;
  if (!rules) rules.emplace();
  if (up && !rules->stabilizationWindowSeconds) rules->stabilizationWindowSeconds = 0;
  if (!rules->selectPolicy) rules->selectPolicy = "Max";
  if (schema::was_sent(rules->policies)) return;
  if (up) rules->policies.push_back({"Pods", 4, period_s});
  rules->policies.push_back({"Percent", 100, period_s});
}

void default_behavior(v2::HorizontalPodAutoscalerBehavior& behavior) {
  default_scaling_rules(behavior.scaleUp, true);
  default_scaling_rules(behavior.scaleDown, false);
}

void validate_autoscaler(const v2::HorizontalPodAutoscaler& autoscaler, const std::string&,
                         FieldErrors& errors) {
  const auto& spec = autoscaler.spec;
  if (spec.minReplicas && spec.maxReplicas < *spec.minReplicas)
    errors.push_back(schema::invalid("spec.maxReplicas", std::to_string(spec.maxReplicas),
                                     "must be greater than or equal to `minReplicas`"));
  if (spec.maxReplicas < 0)
    errors.push_back(schema::invalid("spec.maxReplicas", std::to_string(spec.maxReplicas),
                                     "must be greater than or equal to 1"));
  if (spec.maxReplicas == 0) errors.push_back(schema::required("spec.maxReplicas"));
  for (size_t i = 0; i < spec.metrics.size(); ++i)
    validate_metric(spec.metrics[i], item_path("spec", "metrics", i), errors);
  const auto outside = [](const auto& metric) {
    return metric.type == "Object" || metric.type == "External";
  };
  if (spec.minReplicas == 0 && !std::ranges::any_of(spec.metrics, outside))
    errors.push_back(schema::forbidden("spec.metrics",
                                       "must specify at least one Object or External metric to "
                                       "support scaling to zero replicas"));
}

void validate_budget_status(const policy::PodDisruptionBudgetStatus& status,
                            const std::string& path, FieldErrors& errors) {
  validate_conditions(status.conditions, path + ".conditions", errors);
}

void validate_disruption_budget(const policy::PodDisruptionBudgetSpec& spec,
                                const std::string& path, FieldErrors& errors) {
  if (spec.minAvailable && spec.maxUnavailable)
    errors.push_back(
        schema::invalid(path, as_json(spec), "minAvailable and maxUnavailable cannot be both set"));
  if (spec.minAvailable)
    validate_amount_or_percent(*spec.minAvailable, true, path + ".minAvailable", errors);
  if (spec.maxUnavailable)
    validate_amount_or_percent(*spec.maxUnavailable, true, path + ".maxUnavailable", errors);
}

}  // namespace

std::span<const schema::Rules> autoscaling_rules() {
  static const schema::Rules list[] = {
      rules_of<v2::HorizontalPodAutoscaler, nullptr, validate_autoscaler>(),
      rules_of<v2::CrossVersionObjectReference, nullptr, validate_reference>(),
      rules_of<v2::HorizontalPodAutoscalerBehavior, default_behavior, nullptr>(),
      rules_of<v2::HPAScalingRules, nullptr, validate_scaling_rules>(),
      rules_of<policy::PodDisruptionBudgetStatus, nullptr, validate_budget_status>(),
      rules_of<policy::PodDisruptionBudgetSpec, nullptr, validate_disruption_budget>()};
  return list;
}

}  // namespace shoal
