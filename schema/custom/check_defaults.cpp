#include "schema/cel/evaluate.hpp"
#include "schema/custom/checks.hpp"
#include "schema/custom/json_schema.hpp"
#include "schema/custom/schema_checks.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

// Kubernetes takes the type of a default from the keyword `type` alone.
CheckResult check_default_value(const json::Value& schema, const Node& node) {
  const json::Value& value = *node.default_value;
  CheckResult outcome = check_value(value, nullptr, node, Path());
  const std::string_view type = text_of(schema, "type");
  if (node.type == Node::Type::int_or_string)
    std::erase_if(outcome.causes, [](const Cause& cause) {
      return cause.reason == "FieldValueTypeInvalid" && cause.field == "<nil>";
    });
  if (!type.empty() && node.type == Node::Type::any) outcome.add(wrong_type(value, type, Path()));
  return outcome;
}

// A default is both a new value and an unchanged one.
void check_default_rules(const json::Value& schema, const Node& node, const Path& path,
                         int64_t& budget, CheckResult& outcome) {
  if (!has_cel_type(node)) return;
  CheckResult found;
  for (const json::Value& rule : list_of(schema, "x-kubernetes-validations"))
    if (const std::string error = compile_error(rule, node); !error.empty())
      found.add(schema::invalid(path.in_brackets(), schema::quoted(text_of(schema, "type")),
                                "rule compile error: " + error));
  const json::Value& value = *node.default_value;
  if (found.ok()) evaluate_rules(value, &value, node, path, budget, found);
  if (found.ok()) evaluate_rules(value, nullptr, node, path, budget, found);
  outcome.merge(std::move(found));
}

void check_default(const json::Value& schema, const Node& node, const Path& path, int64_t& budget,
                   CheckResult& outcome) {
  const json::Value& value = *node.default_value;
  json::Value pruned = value;
  prune_value(pruned, node);
  const std::string place = path.in_brackets();
  if (pruned != value)
    outcome.add(schema::invalid(place, shown(value), "must not have unknown fields"));
  CheckResult found;
  check_embedded(value, node, path, found);
  if (found.ok()) found = check_default_value(schema, node).below(place);
  if (found.ok()) check_default_rules(schema, node, path, budget, found);
  outcome.merge(std::move(found));
}

void check_each_default(const json::Value& schema, const Node& node, const Path& path,
                        int64_t& budget, CheckResult& outcome) {
  if (!node.has_defaults || outcome.is_full()) return;
  if (node.default_value) check_default(schema, node, path.field("default"), budget, outcome);
  if (node.items)
    check_each_default(*schema_of(schema, "items"), *node.items, path.field("items"), budget,
                       outcome);
  for (const json::Member& property : members_of(schema, "properties"))
    check_each_default(property.value, *node.field(property.key),
                       path.field("properties").key(property.key), budget, outcome);
}

}  // namespace

void check_defaults(const json::Value& schema, const Node& node, const Path& path,
                    CheckResult& outcome) {
  int64_t budget = cel::object_cost_max;  // for the rules of all defaults
  check_each_default(schema, node, path, budget, outcome);
}

}  // namespace shoal::custom
