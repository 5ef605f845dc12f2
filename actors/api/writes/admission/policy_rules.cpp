#include "actors/api/writes/admission/admission.hpp"

#include <algorithm>
#include <set>

#include "schema/base/text.hpp"
#include "schema/cel/check.hpp"
#include "schema/cel/declared_type.hpp"
#include "schema/cel/expression.hpp"
#include "schema/kinds/admission/admission.hpp"
#include "schema/kinds/admission/expressions.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::api {
namespace {

using admissionregistration::MutatingAdmissionPolicy;
using admissionregistration::ValidatingAdmissionPolicy;
using FieldErrors = std::vector<Cause>;
using Declarations = std::vector<cel::Declaration>;

constexpr size_t annotations_max = 20;

bool is_blank(std::string_view text) {
  return text.find_first_not_of(" \t\n\r\f\v") == std::string_view::npos;
}

std::string item(const std::string& list, size_t i) {
  return "spec." + list + "[" + std::to_string(i) + "]";
}

bool is_identifier(std::string_view name) {
  const auto fits = [](char c) {
    return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  };
  return !name.empty() && std::ranges::all_of(name, fits) && !(name[0] >= '0' && name[0] <= '9');
}

class PolicyCheck {
 public:
  PolicyCheck(bool has_parameters, FieldErrors& errors)
      : known_(admission_variables()), errors_(errors) {
    if (has_parameters) known_.push_back({"params"});
    known_.push_back({"authorizer"});
  }

  void allow_objects() {
    known_.push_back({"Object"});
    known_.push_back({"JSONPatch"});
  }

  // `types`: those that the result may have, separated by spaces; empty: any.
  void expression(const std::string& path, const std::string& text, std::string_view types,
                  std::string_view if_blank = "expression is not specified") {
    if (is_blank(text)) return require(path, if_blank);
    const auto parsed = cel::Expression::parse(text);
    const std::string wrong = parsed.ok() ? cel::check(*parsed, known_) : parsed.status().message();
    if (!wrong.empty()) return refuse(path, text, "compilation failed: " + wrong);
    const std::string actual = cel::type_of_result(*parsed, known_);
    const auto allowed = split_at(types, ' ');
    if (types.empty() || actual.empty() || std::ranges::count(allowed, actual) != 0) return;
    // The checker does not know the types Object and JSONPatch by name.
    if (actual == "list(dyn)" && types == "list(JSONPatch)") return;
    const std::string wanted(types);
    refuse(path, text,
           "must evaluate to " + (allowed.size() > 1 ? "one of [" + wanted + "]" : wanted) +
               " but got " + actual);
  }

  // A message cannot ask the authorizer.
  void message(const std::string& path, const std::string& text) {
    const Declarations all = known_;
    std::erase_if(known_, [](const cel::Declaration& one) { return one.name == "authorizer"; });
    expression(path, text, "string");
    known_ = all;
  }

  void common(const auto& spec) {
    if (!spec.matchConstraints)
      require("spec.matchConstraints", "");
    else if (spec.matchConstraints->resourceRules.empty())
      require("spec.matchConstraints.resourceRules", "");
    // The schema may have found some of the same errors.
    std::erase_if(errors_, [](const Cause& known) {
      return known.field.starts_with("spec.matchConditions");
    });
    validate_match_conditions(spec.matchConditions, "spec.matchConditions", errors_,
                              spec.paramKind.has_value());
    if (!spec.variables.empty()) known_.push_back({"variables", &variables_});
    for (size_t i = 0; i < spec.variables.size(); ++i) {
      const auto& [name, text] = spec.variables[i];
      const std::string path = item("variables", i);
      if (is_blank(name))
        require(path + ".name", "name is not specified");
      else if (!is_identifier(name))
        refuse(path + ".name", name, "must be a valid CEL identifier");
      expression(path + ".expression", text, "");
      const auto parsed = cel::Expression::parse(text);
      variables_.set_field(
          cel::field_name(name),
          parsed.ok() ? cel::DeclaredType::of_result(*parsed, known_) : cel::DeclaredType());
    }
  }

  void require(const std::string& path, std::string_view why) {
    // The schema may have found the same.
    const auto error = schema::required(path, why);
    std::erase_if(errors_, [&](const Cause& known) {
      return known.field == path && known.reason == error.reason;
    });
    errors_.push_back(error);
  }
  void refuse(const std::string& path, std::string_view value, std::string_view why) {
    errors_.push_back(schema::invalid(path, schema::quoted(value), why));
  }
  FieldErrors& errors() { return errors_; }

 private:
  cel::DeclaredType variables_{cel::JsonType::Kind::object};  // those that are checked so far
  Declarations known_;
  FieldErrors& errors_;
};

void check_validation(const admissionregistration::Validation& validation, const std::string& path,
                      PolicyCheck& check) {
  check.expression(path + ".expression", validation.expression, "bool");
  if (!validation.messageExpression.empty()) {
    if (is_blank(validation.messageExpression))
      check.refuse(path + ".messageExpression", validation.messageExpression,
                   "must be non-empty if specified");
    else
      check.message(path + ".messageExpression", validation.messageExpression);
  }
  if (!validation.message.empty() && is_blank(validation.message))
    check.refuse(path + ".message", validation.message, "must be non-empty if specified");
  else if (validation.message.find('\n') != std::string::npos)
    check.refuse(path + ".message", validation.message, "must not contain line breaks");
  static const std::vector<std::string> reasons = {"Forbidden", "Invalid", "RequestEntityTooLarge"};
  if (validation.reason && std::ranges::find(reasons, *validation.reason) == reasons.end())
    check.errors().push_back(
        schema::not_supported(path + ".reason", schema::quoted(*validation.reason), reasons));
}

void check_validating(const admissionregistration::ValidatingAdmissionPolicySpec& spec,
                      PolicyCheck& check) {
  check.common(spec);
  if (spec.validations.empty() && spec.auditAnnotations.empty()) {
    const char* why = "validations or auditAnnotations must contain at least one item";
    check.require("spec.validations", why);
    return check.require("spec.auditAnnotations", why);
  }
  for (size_t i = 0; i < spec.validations.size(); ++i)
    check_validation(spec.validations[i], item("validations", i), check);
  if (spec.auditAnnotations.size() > annotations_max)
    check.refuse(
        "spec.auditAnnotations", "",
        "must not have more than " + std::to_string(annotations_max) + " auditAnnotations");
  std::set<std::string_view> keys;
  for (size_t i = 0; i < spec.auditAnnotations.size(); ++i) {
    const auto& [key, text] = spec.auditAnnotations[i];
    const std::string path = item("auditAnnotations", i);
    check.expression(path + ".valueExpression", text, "string null_type",
                     "valueExpression is not specified");
    if (!keys.insert(key).second)
      check.errors().push_back(schema::duplicate(path + ".key", schema::quoted(key)));
  }
}

void check_mutating(const admissionregistration::MutatingAdmissionPolicySpec& spec,
                    PolicyCheck& check) {
  check.common(spec);
  if (spec.mutations.empty())
    check.require("spec.mutations", "mutations must contain at least one item");
  if (spec.reinvocationPolicy.empty()) check.require("spec.reinvocationPolicy", "");
  check.allow_objects();
  for (size_t i = 0; i < spec.mutations.size(); ++i) {
    const auto& mutation = spec.mutations[i];
    const std::string path = item("mutations", i);
    if (mutation.patchType == "ApplyConfiguration") {
      if (!mutation.applyConfiguration)
        check.require(path + ".applyConfiguration",
                      "must be specified when patchType is ApplyConfiguration");
      else
        check.expression(path + ".applyConfiguration.expression",
                         mutation.applyConfiguration->expression, "Object", "");
      if (mutation.jsonPatch)
        check.refuse(path + ".jsonPatch", "{jsonPatch}",
                     "must not be specified when patchType is ApplyConfiguration");
    } else if (mutation.patchType == "JSONPatch") {
      if (!mutation.jsonPatch)
        check.require(path + ".jsonPatch", "must be specified when patchType is JSONPatch");
      else
        check.expression(path + ".jsonPatch.expression", mutation.jsonPatch->expression,
                         "list(JSONPatch)", "");
      if (mutation.applyConfiguration)
        check.refuse(path + ".applyConfiguration", "{applyConfiguration}",
                     "must not be specified when patchType is JSONPatch");
    }
  }
}

}  // namespace

void validate_policy(const schema::Box& object, std::vector<Cause>& errors) {
  if (object.is<ValidatingAdmissionPolicy>()) {
    const auto& spec = object.as<ValidatingAdmissionPolicy>().spec;
    PolicyCheck check(spec.paramKind.has_value(), errors);
    check_validating(spec, check);
  } else if (object.is<MutatingAdmissionPolicy>()) {
    const auto& spec = object.as<MutatingAdmissionPolicy>().spec;
    PolicyCheck check(spec.paramKind.has_value(), errors);
    check_mutating(spec, check);
  }
}

}  // namespace shoal::api
