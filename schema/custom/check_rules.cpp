// Evaluates the rules of a schema (x-kubernetes-validations).

#include <algorithm>
#include <optional>

#include "schema/base/contains.hpp"
#include "schema/base/json/member_index.hpp"
#include "schema/cel/evaluate.hpp"
#include "schema/custom/checks.hpp"
#include "schema/custom/rules.hpp"
#include "schema/custom/schema.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

// A value and the one that it had before an update.
struct ValueChange {
  const json::Value& value;
  const json::Value* old = nullptr;
  const ValueChange* parent = nullptr;
  mutable std::optional<bool> equals_old = {};  // all elements of a list may ask for it

  // Whether this value is the same as before. Values that cannot be compared, such as elements of
  // most lists, count as unchanged if they are in something unchanged.
  bool is_unchanged() const {
    if (!old) return parent && parent->is_unchanged();
    if (!equals_old) equals_old = *old == value;
    return *equals_old;
  }
};

std::string_view type_text(const Node& node) {
  constexpr std::string_view names[] = {"",        "object", "array",   "string",
                                        "integer", "number", "boolean", ""};
  return names[static_cast<size_t>(node.type)];
}

// Selects whether failures are reported for all, changed or unchanged values. For a rule that uses
// oldSelf, the value always counts as changed.
enum class Reported : uint8_t { all, of_changes, of_unchanged };

class RuleCheck {
 public:
  RuleCheck(Reported reported, int64_t& budget, CheckResult& outcome)
      : reported_(reported), budget_(budget), outcome_(outcome) {}

  void check(const ValueChange& at, const Node& node, const Path& path) {
    if (!node.has_rules || at.value.is_null() || stopped_ || outcome_.is_full()) return;
    for (const Rule& rule : node.rules)
      if (!stopped_ && !outcome_.is_full()) check_rule(rule, at, node, path);
    if (at.value.is_array() && node.items) {
      const OldElements before(at.old, node);
      const json::Array& elements = at.value.elements();
      for (size_t i = 0; i < elements.size(); ++i)
        check({elements[i], before.find(elements[i]), &at}, *node.items, path.index(i));
    } else if (at.value.is_object()) {
      const json::MemberIndex before(at.old);
      for (const json::Member& member : at.value.members()) {
        const Node* known = node.member(member.key);
        if (!known || !known->has_rules) continue;
        const bool listed = known != node.additional.get();
        check({member.value, before.find(member.key), &at}, *known,
              listed ? path.field(member.key) : path.key(member.key));
      }
    }
  }

 private:
  void refuse(const Path& path, const Node& node, std::string_view words) {
    outcome_.add(schema::invalid(path.in_brackets(), schema::quoted(type_text(node)), words));
  }
  void stop(const Path& path, const Node& node, std::string_view words) {
    refuse(path, node, words);
    stopped_ = true;
  }

  // Returns false if no cost is left.
  bool pay() {
    budget_ -= std::max<int64_t>(evaluation_.cost(), 1);
    return budget_ >= 0;
  }

  void check_rule(const Rule& rule, const ValueChange& at, const Node& node, const Path& path) {
    constexpr std::string_view too_expensive =
        "validation failed due to running out of cost budget, no further validation rules will be "
        "run";
    const auto is_unchanged = [&] { return !rule.uses_old && at.is_unchanged(); };
    if (reported_ == Reported::of_unchanged && !is_unchanged()) return;
    if (!rule.condition) return refuse(path, node, "rule compile error: " + rule.error);
    if (rule.uses_old && !at.old && !rule.accepts_no_old) return;
    if (budget_ <= 0) return stop(path, node, too_expensive);
    const cel::Value old = at.old ? cel::Value::of(*at.old, &node) : cel::Value();
    cel::Variable variables[] = {{"self", cel::Value::of(at.value, &node)}, {"oldSelf", old}};
    if (rule.accepts_no_old)
      variables[1].value = at.old ? cel::Value::some(old) : cel::Value::none();
    const cel::Value result = evaluation_.run(*rule.condition, variables);
    const bool cancelled = evaluation_.exhausted();
    if (!pay()) return stop(path, node, too_expensive);
    const std::string name = rule.message.empty() ? rule.text : rule.message;
    if (cancelled)
      return stop(path, node,
                  "'" + result.message() +
                      "': no further validation rules will be run due to call cost exceeds limit "
                      "for rule: " +
                      name);
    if (result.is_error()) return refuse(path, node, explain(result.message(), name));
    if (result.is_true() || (reported_ == Reported::of_changes && is_unchanged())) return;
    variables[1].value = old;
    report(rule, at.value, path, message_of(rule, variables));
  }

  static std::string explain(const std::string& error, const std::string& rule) {
    if (!error.starts_with("no such overload")) return error + " evaluating rule: " + rule;
    return "'" + error +
           "': call arguments did not match a supported operator, function or macro signature for "
           "rule: " +
           rule;
  }

  // An expression that fails, or whose text is not usable, is replaced with the fixed message.
  std::string message_of(const Rule& rule, std::span<const cel::Variable> variables) {
    constexpr size_t message_max_bytes = 5 * 1024;
    if (rule.message_expression) {
      const cel::Value value = evaluation_.run(*rule.message_expression, variables);
      pay();
      if (value.is(cel::Value::Kind::text)) {
        std::string_view text = value.text();
        const auto is_space = [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); };
        while (!text.empty() && is_space(text.front())) text.remove_prefix(1);
        while (!text.empty() && is_space(text.back())) text.remove_suffix(1);
        if (!text.empty() && text.size() <= message_max_bytes &&
            text.find('\n') == std::string_view::npos)
          return std::string(text);
      }
    }
    return rule.message.empty() ? "failed rule: " + rule.text : rule.message;
  }

  void report(const Rule& rule, const json::Value& value, const Path& path,
              const std::string& message) {
    std::string field = path.in_brackets();
    if (!rule.field_path.empty())
      field = path.is_root() ? rule.field_path : field + "." + rule.field_path;
    const bool omitted = value.is_array() || value.is_object();
    if (rule.reason == "FieldValueForbidden")
      outcome_.add(schema::forbidden(std::move(field), message));
    else if (rule.reason == "FieldValueRequired")
      outcome_.add(schema::required(std::move(field), message));
    else if (rule.reason == "FieldValueDuplicate")
      outcome_.add({rule.reason, "Duplicate value" + (omitted ? "" : ": " + shown(value)), field});
    else if (omitted)
      outcome_.add({"FieldValueInvalid", "Invalid value: " + message, std::move(field)});
    else
      outcome_.add(schema::invalid(std::move(field), shown(value), message));
  }

  Reported reported_;
  int64_t& budget_;
  CheckResult& outcome_;
  cel::Evaluation evaluation_;
  bool stopped_ = false;
};

}  // namespace

void evaluate_rules(const json::Value& value, const json::Value* old, const Node& node,
                    const Path& path, int64_t& budget, CheckResult& outcome) {
  RuleCheck(Reported::all, budget, outcome).check({value, old}, node, path);
}

void check_rules(const json::Value& object, const json::Value* old, const Node& root,
                 const std::vector<Cause>& earlier, CheckResult& outcome) {
  if (!root.has_rules) return;
  // Rules rely on the types, required fields and sizes that the schema demands.
  constexpr std::string_view blocking[] = {"FieldValueNotSupported", "FieldValueRequired",
                                           "FieldValueTooLong", "FieldValueTooMany",
                                           "FieldValueTypeInvalid"};
  const auto blocks = [&](const Cause& cause) { return contains(blocking, cause.reason); };
  int64_t budget = cel::object_cost_max;
  if (std::ranges::none_of(earlier, blocks) && std::ranges::none_of(outcome.causes, blocks))
    return RuleCheck(Reported::of_changes, budget, outcome).check({object, old}, root, Path());
  outcome.add(schema::invalid("<nil>", "null",
                              "some validation rules were not checked because the object was "
                              "invalid; correct the existing errors to complete validation"));
}

std::vector<Cause> tolerated_errors(const json::Value& object, const json::Value& old,
                                    const Schema& schema) {
  int64_t budget = cel::object_cost_max;
  CheckResult outcome;
  RuleCheck(Reported::of_unchanged, budget, outcome).check({object, &old}, schema.root(), Path());
  return std::move(outcome.causes);
}

}  // namespace shoal::custom
