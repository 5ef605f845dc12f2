#include "schema/kinds/autoscaling/autoscaler_versions.hpp"

#include <cctype>

namespace shoal {
namespace {

// A field of a metric source. In v2, it is `field` in the struct `group`, or in the source itself.
struct Renamed {
  std::string_view source, in_spec, in_status, group, field;
  bool always_in_spec = false, always_in_status = false;  // "0" if it is not set
};

constexpr std::string_view amounts = "amounts";  // "target" in the spec, "current" in the status
constexpr Renamed renamed_fields[] = {
    {"object", "target", "target", "", "describedObject"},
    {"object", "metricName", "metricName", "metric", "name"},
    {"object", "targetValue", "currentValue", amounts, "value", true, true},
    {"object", "selector", "selector", "metric", "selector"},
    {"object", "averageValue", "averageValue", amounts, "averageValue"},
    {"pods", "metricName", "metricName", "metric", "name"},
    {"pods", "targetAverageValue", "currentAverageValue", amounts, "averageValue", true, true},
    {"pods", "selector", "selector", "metric", "selector"},
    {"resource", "name", "name", "", "name"},
    {"resource", "targetAverageUtilization", "currentAverageUtilization", amounts,
     "averageUtilization"},
    {"resource", "targetAverageValue", "currentAverageValue", amounts, "averageValue", false, true},
    {"containerResource", "name", "name", "", "name"},
    {"containerResource", "targetAverageUtilization", "currentAverageUtilization", amounts,
     "averageUtilization"},
    {"containerResource", "targetAverageValue", "currentAverageValue", amounts, "averageValue",
     false, true},
    {"containerResource", "container", "container", "", "container"},
    {"external", "metricName", "metricName", "metric", "name"},
    {"external", "metricSelector", "metricSelector", "metric", "selector"},
    {"external", "targetValue", "currentValue", amounts, "value", false, true},
    {"external", "targetAverageValue", "currentAverageValue", amounts, "averageValue"}};

std::string_view group_of(const Renamed& row, MetricPart part) {
  if (row.group != amounts) return row.group;
  return part == MetricPart::spec ? "target" : "current";
}

// Adds the object if it is missing. An empty name stands for `outer` itself.
json::Value& inner_object(json::Value& outer, std::string_view name) {
  if (name.empty()) return outer;
  json::Value* found = outer.find(name);
  return found ? *found : outer.set(name, json::Value::object());
}

json::Value with_type_of(const json::Value& metric) {
  json::Value made = json::Value::object();
  if (const json::Value* type = metric.find("type")) made.set("type", *type);
  return made;
}

json::Value fields_in_capitals(const json::Value* value, std::initializer_list<std::string> names) {
  if (!value) return {};
  json::Value made = json::Value::object();
  for (std::string name : names) {
    const json::Value* field = value->find(name);
    name[0] = static_cast<char>(std::toupper(name[0]));
    made.set(name, field ? *field : json::Value());
  }
  return made;
}

}  // namespace

json::Value metric_to_v1(const json::Value& metric, MetricPart part) {
  const bool of_spec = part == MetricPart::spec;
  json::Value made = with_type_of(metric);
  for (const Renamed& row : renamed_fields) {
    const json::Value* source = metric.find(row.source);
    if (!source) continue;
    const json::Value* group = row.group.empty() ? source : source->find(group_of(row, part));
    const json::Value* value = group ? group->find(row.field) : nullptr;
    if (value || (of_spec ? row.always_in_spec : row.always_in_status))
      inner_object(made, row.source)
          .set(of_spec ? row.in_spec : row.in_status, value ? *value : json::Value("0"));
  }
  return made;
}

json::Value metric_from_v1(const json::Value& metric, MetricPart part) {
  const bool of_spec = part == MetricPart::spec;
  json::Value made = with_type_of(metric);
  for (const Renamed& row : renamed_fields) {
    const json::Value* source = metric.find(row.source);
    const json::Value* value =
        source ? source->find(of_spec ? row.in_spec : row.in_status) : nullptr;
    // An object's target is either a value or an average; the other one is a placeholder.
    if (!value || (row.always_in_spec && row.field == "value" && source->find("averageValue") &&
                   value->text_or_empty() == "0"))
      continue;
    json::Value& group = inner_object(inner_object(made, row.source), group_of(row, part));
    group.set(row.field, *value);
    if (of_spec && row.group == amounts)
      group.set("type", row.field == "value"          ? "Value"
                        : row.field == "averageValue" ? "AverageValue"
                                                      : "Utilization");
  }
  return made;
}

json::Value behavior_to_v1(const json::Value& behavior) {
  json::Value made = json::Value::object();
  for (const auto& [from, to] : {std::pair("scaleUp", "ScaleUp"), {"scaleDown", "ScaleDown"}}) {
    json::Value rules =
        fields_in_capitals(behavior.find(from),
                           {"stabilizationWindowSeconds", "selectPolicy", "policies", "tolerance"});
    if (json::Value* policies = rules.find("Policies"); policies && policies->is_array())
      for (json::Value& policy : policies->elements())
        policy = fields_in_capitals(&policy, {"type", "value", "periodSeconds"});
    made.set(to, std::move(rules));
  }
  return made;
}

json::Value behavior_from_v1(const json::Value& behavior) {
  json::Value made = behavior;
  const auto lower = [](json::Value& value, const auto& self) -> void {
    if (value.is_array())
      for (json::Value& element : value.elements()) self(element, self);
    if (!value.is_object()) return;
    for (auto& [key, field] : value.members()) {
      if (!key.empty())
        key[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(key[0])));
      self(field, self);
    }
  };
  lower(made, lower);
  return made;
}

}  // namespace shoal
