#include "actors/api/writes/admission/policy_input.hpp"

#include <algorithm>

#include "actors/api/writes/admission/admission.hpp"
#include "actors/api/writes/webhook/review.hpp"
#include "actors/api/writes/webhook/select.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::api {
namespace {

json::Value input_tree(const schema::Kind& kind, const objects::BoxPtr& object) {
  if (!object) return {};
  json::Writer out;
  schema::encode_json_object({kind.api_version, kind.kind, {}}, object->type(), object->get(), out);
  return json::parse_or_null(out.take());
}

}  // namespace

PolicyInput::PolicyInput(const webhook::AdmissionAttributes& attributes,
                         const schema::Kind& version, const PolicyParameter& parameter,
                         const Expressions& expressions,
                         const std::vector<admissionregistration::Variable>& variables)
    : expressions_(expressions),
      named_(variables),
      object_(json::parse_or_null(webhook::object_json(attributes, version, attributes.object))),
      old_(json::parse_or_null(webhook::object_json(attributes, version, attributes.old))),
      request_(json::parse_or_null(webhook::request_json(attributes, version))) {
  if (parameter.object) parameter_ = input_tree(*parameter.kind, parameter.object);
  const auto& namespaces = objects::View::kind_of<core::Namespace>();
  if (!attributes.namespace_.empty())
    namespace_ = input_tree(namespaces, attributes.view.get(namespaces, "", attributes.namespace_));
  known_ = {{"object", cel::Value::of(object_)},
            {"oldObject", cel::Value::of(old_)},
            {"request", cel::Value::of(request_)},
            {"params", cel::Value::of(parameter_)},
            {"namespaceObject", cel::Value::of(namespace_)},
            {"authorizer", webhook::authorizer_variable(attributes)}};
}

cel::Value PolicyInput::run(const std::string& text) {
  const auto& expression = expressions_.parsed(text);
  if (!expression.ok())
    return cel::Value::error("compilation error: compilation failed: " +
                             expression.status().message());
  if (expression->uses("variables") && !has_variables_) compute_variables();
  const int64_t limit = std::min(budget_, cel::expression_cost_max);
  auto value = evaluation_.run(*expression, known_, limit);
  budget_ -= evaluation_.cost();
  if (evaluation_.exhausted() && limit < cel::expression_cost_max)
    return cel::Value::error(
        "validation failed due to running out of cost budget, no further validation rules will be "
        "run");
  return value;
}

// A variable can use those before it. An error only matters to expressions that use the variable.
void PolicyInput::compute_variables() {
  has_variables_ = true;
  cel::Entries entries;
  const size_t at = known_.size();
  known_.push_back({"variables", cel::Value(entries)});
  for (const auto& [name, expression] : named_) {
    auto value = run(expression);
    if (value.is_error())
      value = cel::Value::error("composited variable \"" + name +
                                "\" fails to evaluate: " + value.message());
    entries.emplace_back(cel::Value(name), std::move(value));
    known_[at].value = cel::Value(entries);
  }
}

cel::Value PolicyInput::evaluate(const std::string& expression) {
  auto value = run(expression);
  if (!value.is_error() || value.message().starts_with("compilation error") ||
      value.message().starts_with("validation failed due to running out"))
    return value;
  return cel::Value::error("expression '" + expression + "' resulted in error: " + value.message());
}

Result<bool> PolicyInput::matches(
    const std::vector<admissionregistration::MatchCondition>& conditions) {
  std::vector<std::string> errors;
  for (const auto& condition : conditions) {
    const auto value = evaluate(condition.expression);
    if (value.is_false()) return false;
    if (value.is_error()) errors.push_back(value.message());
  }
  if (errors.empty()) return true;
  return Status(Code::invalid, listed(errors));
}

}  // namespace shoal::api
