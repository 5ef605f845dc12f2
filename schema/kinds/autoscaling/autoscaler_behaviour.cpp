#include "schema/kinds/autoscaling/autoscaler_versions.hpp"
#include "schema/kinds/autoscaling/autoscaling_v1.hpp"
#include "schema/kinds/autoscaling/autoscaling_v2.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {
namespace {

using autoscaling_v2::MetricTarget;

void default_metrics(autoscaling_v2::HorizontalPodAutoscalerSpec& spec) {
  if (!spec.metrics.empty()) return;
  auto& metric = spec.metrics.emplace_back();
  metric.type = "Resource";
  auto& resource = metric.resource.emplace();
  resource.name = "cpu";
  resource.target.type = "Utilization";
  resource.target.averageUtilization = cpu_usage_default;
}

std::string target_text(const MetricTarget& target) {
  if (target.averageUtilization) return std::to_string(*target.averageUtilization) + "%";
  if (target.averageValue) return target.averageValue->to_string();
  return target.value ? target.value->to_string() : "<auto>";
}

std::string current_text(const autoscaling_v2::MetricValueStatus* current) {
  if (!current) return std::string(cell_unknown);
  if (current->averageUtilization) return std::to_string(*current->averageUtilization) + "%";
  if (current->averageValue) return current->averageValue->to_string();
  return current->value ? current->value->to_string() : std::string(cell_unknown);
}

// Statuses are in the order of the metrics that they belong to.
template <class Status>
const autoscaling_v2::MetricValueStatus* current_of(const schema::Boxed<Status>& status) {
  return status ? &status->current : nullptr;
}

std::string metric_text(const autoscaling_v2::MetricSpec& metric,
                        const autoscaling_v2::MetricStatus& status) {
  if (metric.resource)
    return metric.resource->name + ": " + current_text(current_of(status.resource)) + "/" +
           target_text(metric.resource->target);
  if (metric.containerResource)
    return metric.containerResource->name + ": " +
           current_text(current_of(status.containerResource)) + "/" +
           target_text(metric.containerResource->target);
  if (metric.pods)
    return current_text(current_of(status.pods)) + "/" + target_text(metric.pods->target);
  const auto total_or_average = [](const MetricTarget& target) {
    return target.averageValue ? target.averageValue->to_string() + " (avg)" : target_text(target);
  };
  if (metric.object)
    return current_text(current_of(status.object)) + "/" + total_or_average(metric.object->target);
  if (metric.external)
    return current_text(current_of(status.external)) + "/" +
           total_or_average(metric.external->target);
  return std::string(cell_unknown);
}

void write_targets(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  constexpr size_t shown_max = 2;
  const auto& autoscaler = object.as<autoscaling_v2::HorizontalPodAutoscaler>();
  const auto& metrics = autoscaler.spec.metrics;
  const auto& statuses = autoscaler.status.currentMetrics;
  std::vector<std::string> words;
  for (size_t i = 0; i < metrics.size() && i < shown_max; ++i)
    words.push_back(metric_text(
        metrics[i], i < statuses.size() ? statuses[i] : autoscaling_v2::MetricStatus()));
  std::string text = joined(words, ", ");
  if (metrics.size() > shown_max)
    text += " + " + std::to_string(metrics.size() - shown_max) + " more...";
  out.text(or_else(text, cell_none));
}

void default_cpu_target(autoscaling::HorizontalPodAutoscaler& autoscaler) {
  auto& target = autoscaler.spec.targetCPUUtilizationPercentage;
  if (!target && !autoscaler.metadata.annotations.contains(metrics_key)) target = cpu_usage_default;
  take_cpu_usage_from_annotation(autoscaler);
  // The stored form has the current usage as a metric, which comes back as an annotation.
  const auto& usage = autoscaler.status.currentCPUUtilizationPercentage;
  if (usage && !autoscaler.metadata.annotations.contains(current_metrics_key))
    autoscaler.metadata.annotations[current_metrics_key] =
        R"([{"type":"Resource","resource":{"name":"cpu","currentAverageUtilization":)" +
        std::to_string(*usage) + R"(,"currentAverageValue":"0"}}])";
}

void keep_annotations(std::initializer_list<std::string_view> keys, schema::Box& next,
                      const schema::Box& old) {
  auto& annotations = next.as<autoscaling::HorizontalPodAutoscaler>().metadata.annotations;
  for (const std::string_view key : keys) {
    const auto* last = old.as<autoscaling::HorizontalPodAutoscaler>().metadata.annotations.get(key);
    if (last)
      annotations[key] = *last;
    else
      annotations.erase(key);
  }
}

void keep_status_annotations(schema::Box& next, const schema::Box& old) {
  keep_annotations({current_metrics_key, conditions_key}, next, old);
  // The defaults may have taken the CPU usage from the request's annotation.
  next.as<autoscaling::HorizontalPodAutoscaler>().status =
      old.as<autoscaling::HorizontalPodAutoscaler>().status;
}

void clear_status_annotations(schema::Box& object, const Author&) {
  keep_status_annotations(object, schema::Box(object.type()));
}

void keep_spec_annotations(schema::Box& next, const schema::Box& old, WallTime) {
  keep_annotations({metrics_key, behavior_key}, next, old);
}

constexpr ObjectPart autoscaler_v1_parts[] = {{"status", keep_spec_annotations, nullptr}};

schema::Box as_v2(const schema::Box& object) {
  schema::Box stored(*autoscaler_conversion.stored);
  autoscaler_conversion.to_stored(object, stored);
  return stored;
}

// Compares what the annotations mean, because a client may format their JSON in its own way.
bool spec_annotations_differ(const meta::ObjectMeta& next, const meta::ObjectMeta& old) {
  const auto spec_of = [](const meta::ObjectMeta& metadata) {
    schema::Box object(autoscaling::HorizontalPodAutoscaler::descriptor());
    auto& autoscaler = object.as<autoscaling::HorizontalPodAutoscaler>();
    autoscaler.metadata.annotations = metadata.annotations;
    // Without a target, no annotation would mean the same as one with the default metric.
    autoscaler.spec.targetCPUUtilizationPercentage = cpu_usage_default;
    return as_v2(object).as<autoscaling_v2::HorizontalPodAutoscaler>().spec;
  };
  return spec_of(next) != spec_of(old);
}

void write_v1_targets(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  write_targets(as_v2(object), ages, out);
}

// The annotations of v1 can hold everything that v2 has, so the same rules apply.
void validate_as_v2(const schema::Kind&, const schema::Box& object, const schema::Box*,
                    FieldErrors& errors) {
  const schema::Box stored = as_v2(object);
  errors = schema::validate(stored.type(), stored.get(), nullptr, rules());
}

const schema::Rules autoscaler_rules[] = {
    rules_of<autoscaling_v2::HorizontalPodAutoscalerSpec, default_metrics, nullptr>()};
const schema::Rules autoscaler_v1_rules[] = {
    rules_of<autoscaling::HorizontalPodAutoscaler, default_cpu_target, nullptr>()};
const Cell autoscaler_cells[] = {{"Targets", write_targets}};
const Cell autoscaler_v1_cells[] = {{"Targets", write_v1_targets}};

}  // namespace

const Behaviour autoscaling_v2::HorizontalPodAutoscaler::behaviour{.rules = autoscaler_rules,
                                                                   .cells = autoscaler_cells};
const Behaviour autoscaling::HorizontalPodAutoscaler::behaviour{
    .rules = autoscaler_v1_rules,
    .prepare_create = clear_status_annotations,
    .prepare_update = keep_status_annotations,
    .parts = autoscaler_v1_parts,
    .counts_change = spec_annotations_differ,
    .spec_annotation = "autoscaling.alpha.kubernetes.io/",
    .conversion = &autoscaler_conversion,
    .validate = validate_as_v2,
    .cells = autoscaler_v1_cells};

}  // namespace shoal
