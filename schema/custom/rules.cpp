#include "schema/custom/rules.hpp"

#include "schema/base/text.hpp"
#include "schema/custom/field_path.hpp"
#include "schema/custom/json_schema.hpp"

namespace shoal::custom {
namespace {}  // namespace

std::vector<Rule> compile_rules(const json::Value& schema, const Node& node) {
  std::vector<Rule> rules;
  for (const json::Value& source : list_of(schema, "x-kubernetes-validations")) {
    Rule rule;
    rule.text = trim(text_of(source, "rule"));
    rule.message = trim(text_of(source, "message"));
    rule.message_text = text_of(source, "messageExpression");
    rule.reason = text_of(source, "reason");
    rule.accepts_no_old = is_true(source, "optionalOldSelf");
    if (rule.text.empty()) continue;
    auto condition = cel::Expression::parse(text_of(source, "rule"));
    if (condition) {
      rule.uses_old = condition->uses("oldSelf");
      rule.condition = std::move(*condition);
    } else {
      rule.error = condition.status().message();
    }
    if (!rule.message_text.empty())
      if (auto message = cel::Expression::parse(rule.message_text))
        rule.message_expression = std::move(*message);
    const std::string_view field_path = text_of(source, "fieldPath");
    if (!field_path.empty()) rule.field_path = find_field(node, field_path).text;
    rules.push_back(std::move(rule));
  }
  return rules;
}

}  // namespace shoal::custom
