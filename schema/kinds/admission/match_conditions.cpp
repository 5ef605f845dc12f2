#include "schema/kinds/admission/expressions.hpp"

#include <set>

#include "schema/cel/check.hpp"
#include "schema/model/walk/names.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {
namespace {

constexpr size_t match_conditions_max = 64;

// Returns why the expression is not a condition, or an empty string.
std::string match_condition_error(const std::string& text, bool has_parameters) {
  auto variables = admission_variables();
  variables.push_back({"authorizer"});
  if (has_parameters) variables.push_back({"params"});
  const auto parsed = cel::Expression::parse(text);
  const std::string wrong =
      parsed.ok() ? cel::check(*parsed, variables) : parsed.status().message();
  if (!wrong.empty()) return "compilation failed: " + wrong;
  const std::string type = cel::type_of_result(*parsed, variables);
  return type.empty() || type == "bool" ? "" : "must evaluate to bool but got " + type;
}

}  // namespace

void validate_match_conditions(const std::vector<admissionregistration::MatchCondition>& conditions,
                               const std::string& path, std::vector<Cause>& errors,
                               bool has_parameters) {
  if (conditions.size() > match_conditions_max)
    errors.push_back(schema::too_many(path, conditions.size(), match_conditions_max));
  std::set<std::string_view> names;
  for (size_t i = 0; i < conditions.size(); ++i) {
    const auto& [name, expression] = conditions[i];
    const std::string place = path + "[" + std::to_string(i) + "]";
    if (expression.find_first_not_of(" \t\n\r\f\v") == std::string::npos)
      errors.push_back(schema::required(place + ".expression"));
    else if (const auto error = match_condition_error(expression, has_parameters); !error.empty())
      errors.push_back(schema::invalid(place + ".expression", schema::quoted(expression), error));
    if (name.empty()) errors.push_back(schema::required(place + ".name"));
    for (const auto& error : schema::check_qualified_name(name))
      if (!name.empty())
        errors.push_back(schema::invalid(place + ".name", schema::quoted(name), error));
    if (!name.empty() && !names.insert(name).second)
      errors.push_back(schema::duplicate(place + ".name", schema::quoted(name)));
  }
}

}  // namespace shoal
