#include "schema/base/json/writer.hpp"
#include "schema/cel/check.hpp"
#include "schema/custom/field_path.hpp"
#include "schema/custom/json_schema.hpp"
#include "schema/custom/rule_costs.hpp"
#include "schema/custom/schema_checks.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

using json::Value;

bool is_blank(std::string_view text) {
  return text.find_first_not_of(" \t\n\r\f\v") == std::string_view::npos;
}

// Why an expression cannot be used for values of this schema, or what it can cost.
struct ExpressionCheck {
  std::string error;  // empty: none
  uint64_t cost = 0;
};

// `failure` precedes errors that have a place in the expression.
ExpressionCheck check_expression(std::string_view text, const Value& rule, const Node& node,
                                 cel::ExpectedType wanted, std::string_view failure) {
  const cel::Declaration variables[] = {{"self", &node},
                                        {"oldSelf", &node, is_true(rule, "optionalOldSelf")}};
  const auto expression = cel::Expression::parse(text);
  std::string error =
      expression ? cel::check(*expression, variables, wanted) : expression.status().message();
  if (error.empty()) return {"", cel::estimated_cost(*expression, variables)};
  return {error.starts_with("ERROR") ? std::string(failure) + error : std::move(error)};
}

// Prints a rule like Kubernetes, with the names of its Go struct.
std::string shown_rule(const Value& rule) {
  json::Writer writer;
  writer.begin_object();
  for (const auto& [name, key] : {std::pair("Rule", "rule"), std::pair("Message", "message"),
                                  std::pair("MessageExpression", "messageExpression")}) {
    writer.plain_key(name);
    writer.text(text_of(rule, key));
  }
  const Value* reason = rule.find("reason");
  const Value* optional = rule.find("optionalOldSelf");
  writer.plain_key("Reason");
  writer.value(reason ? *reason : Value());
  writer.plain_key("FieldPath");
  writer.text(text_of(rule, "fieldPath"));
  writer.plain_key("OptionalOldSelf");
  writer.value(optional ? *optional : Value());
  writer.end_object();
  return writer.take();
}

class RuleTextCheck {
 public:
  // With `expressions`, only these are checked; otherwise, only the other texts.
  RuleTextCheck(bool expressions, CheckResult& outcome)
      : expressions_(expressions), outcome_(outcome), known_(outcome.causes) {}

  struct Scope {
    std::string fixed;        // the outermost list or map whose elements have no counterpart
                              // before an update
    Occurrences times = {1};  // of the value
  };

  void check(const Value& schema, const Node& node, const Scope& scope, const Path& path) {
    if (outcome_.is_full() || (expressions_ && !node.has_rules)) return;
    const json::Array& rules = list_of(schema, "x-kubernetes-validations");
    bool skipped = expressions_ && !rules.empty() && has_errors_below(path.in_brackets());
    if (expressions_ && !skipped && !rules.empty() && !has_cel_type(node)) {
      outcome_.add({"InternalError",
                    "Internal error: internal error: failed to construct type information for "
                    "x-kubernetes-validations rules: unable to convert structural schema to CEL "
                    "declarations",
                    path.field("x-kubernetes-validations").in_brackets()});
      skipped = true;
    }
    for (size_t i = 0; i < rules.size() && !skipped; ++i)
      check_rule(rules[i], node, scope, path.field("x-kubernetes-validations").index(i));
    Scope inner{scope.fixed, occurrences_inside(node, scope.times)};
    if (const Value* additional = schema_of(schema, "additionalProperties"))
      check(*additional, *node.additional, inner, path.field("additionalProperties"));
    for (const json::Member& property : members_of(schema, "properties"))
      check(property.value, *node.field(property.key), inner,
            path.field("properties").key(property.key));
    for (const char* key : {"allOf", "oneOf", "anyOf"})
      for (size_t i = 0; !expressions_ && i < list_of(schema, key).size(); ++i)
        check_nested(list_of(schema, key)[i], node, path.field(key).index(i));
    const bool keyed = node.list_type == Node::ListType::map;
    if (inner.fixed.empty() && !keyed) inner.fixed = path.in_brackets();
    if (const Value* items = schema_of(schema, "items"); items && node.items)
      check(*items, *node.items, inner, path.field("items"));
  }

  void finish(const Path& path) { costs_.finish(path.in_brackets(), outcome_); }

 private:
  void refuse(const Path& path, const std::string& value, const std::string& words) {
    outcome_.add(schema::invalid(path.in_brackets(), value, words));
  }

  // Rules are not allowed in anyOf, oneOf, allOf and not, but their texts are checked.
  void check_nested(const Value& schema, const Node& node, const Path& path) {
    const json::Array& rules = list_of(schema, "x-kubernetes-validations");
    for (size_t i = 0; i < rules.size(); ++i)
      check_rule(rules[i], node, {}, path.field("x-kubernetes-validations").index(i));
  }

  bool has_errors_below(const std::string& path) const {
    return std::ranges::any_of(
        known_, [&](const Cause& cause) { return cause.field.starts_with(path + "."); });
  }

  void check_rule(const Value& rule, const Node& node, const Scope& scope, const Path& path) {
    if (expressions_) return check_expressions(rule, node, scope, path);
    if (is_blank(text_of(rule, "rule")))
      outcome_.add(schema::required(path.field("rule").in_brackets(), "rule is not specified"));
    else
      check_message(rule, path.field("message"));
    const std::string_view expression = text_of(rule, "messageExpression");
    if (!expression.empty() && is_blank(expression))
      outcome_.add(schema::required(path.field("messageExpression").in_brackets(),
                                    "messageExpression must be non-empty if specified"));
    static const std::vector<std::string> reasons = {"FieldValueDuplicate", "FieldValueForbidden",
                                                     "FieldValueInvalid", "FieldValueRequired"};
    if (const Value* reason = rule.find("reason");
        reason && std::ranges::count(reasons, reason->text_or_empty()) == 0)
      outcome_.add(
          schema::not_supported(path.field("reason").in_brackets(), shown(*reason), reasons));
    check_field_path(text_of(rule, "fieldPath"), node, path.field("fieldPath"));
  }

  void check_expressions(const Value& rule, const Node& node, const Scope& scope,
                         const Path& path) {
    const std::string_view text = text_of(rule, "rule");
    const auto condition =
        check_expression(text, rule, node, cel::ExpectedType::boolean, "compilation failed: ");
    const Path place = path.field("rule");
    if (!condition.error.empty()) return refuse(place, shown_rule(rule), condition.error);
    costs_.add_rule(condition.cost, node, scope.times, place.in_brackets(), outcome_);
    check_message_expression(rule, node, path.field("messageExpression"));
    const bool uses_old = cel::Expression::parse(text).value().uses("oldSelf");
    if (uses_old && !scope.fixed.empty())
      refuse(place, schema::quoted(text),
             "oldSelf cannot be used on the uncorrelatable portion of the schema within " +
                 scope.fixed);
    const Value* optional = rule.find("optionalOldSelf");
    if (optional && !uses_old)
      refuse(path.field("optionalOldSelf"), shown(*optional),
             "may not be set if oldSelf is not used in rule");
  }

  void check_message_expression(const Value& rule, const Node& node, const Path& path) {
    const std::string_view text = text_of(rule, "messageExpression");
    if (text.empty()) return;
    const auto message = check_expression(text, rule, node, cel::ExpectedType::text,
                                          "messageExpression compilation failed: ");
    if (!message.error.empty()) return refuse(path, shown_rule(rule), message.error);
    costs_.add_message(message.cost, path.in_brackets(), outcome_);
  }

  void check_message(const Value& rule, const Path& path) {
    const std::string_view message = text_of(rule, "message");
    const auto has_lines = [](std::string_view text) {
      const size_t begin = text.find_first_not_of(" \t\n\r\f\v");
      if (begin == std::string_view::npos) return false;
      const size_t end = text.find_last_not_of(" \t\n\r\f\v");
      return text.substr(begin, end - begin).find_first_of("\n\r") != std::string_view::npos;
    };
    if (!message.empty() && is_blank(message))
      refuse(path, schema::quoted(message), "must be non-empty if specified");
    else if (has_lines(message))
      refuse(path, schema::quoted(message), "must not contain line breaks");
    else if (has_lines(text_of(rule, "rule")) && message.empty())
      outcome_.add(schema::required(path.in_brackets(),
                                    "message must be specified if rule contains line breaks"));
  }

  void check_field_path(std::string_view field_path, const Node& node, const Path& path) {
    if (field_path.empty()) return;
    if (is_blank(field_path))
      refuse(path, schema::quoted(field_path), "must be non-empty if specified");
    if (field_path.find_first_of("\n\r") != std::string_view::npos)
      refuse(path, schema::quoted(field_path), "must not contain line breaks");
    if (!find_field(node, field_path).node)
      refuse(path, schema::quoted(field_path), "must be a valid path");
  }

  bool expressions_;
  CheckResult& outcome_;
  const std::vector<Cause> known_;  // before this check
  RuleCosts costs_;
};

}  // namespace

void check_rule_texts(const Value& schema, const Node& node, const Path& path,
                      CheckResult& outcome) {
  RuleTextCheck(false, outcome).check(schema, node, {}, path);
}

std::string compile_error(const Value& rule, const Node& node) {
  const std::string_view text = text_of(rule, "rule");
  if (is_blank(text)) return {};
  return check_expression(text, rule, node, cel::ExpectedType::boolean, "compilation failed: ")
      .error;
}

void check_rule_expressions(const Value& schema, const Node& node, const Path& path,
                            CheckResult& outcome) {
  RuleTextCheck expressions(true, outcome);
  expressions.check(schema, node, {}, path);
  expressions.finish(path);
}

}  // namespace shoal::custom
