#include "actors/writes/admission/policy_rules.hpp"

#include <algorithm>
#include <set>

#include "schema/cel/expression.hpp"
#include "schema/cel/result_type.hpp"
#include "schema/kinds/admission/admission.hpp"
#include "schema/model/walk/names.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::api {
namespace {

using admissionregistration::MutatingAdmissionPolicy;
using admissionregistration::ValidatingAdmissionPolicy;
using FieldErrors = std::vector<Cause>;
using Declarations = std::vector<cel::Declaration>;

constexpr size_t annotations_max = 20;
constexpr size_t conditions_max = 64;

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
  PolicyCheck(bool has_parameters, FieldErrors& errors) : errors_(errors) {
    for (const char* name :
         {"object", "oldObject", "request", "namespaceObject", "variables", "authorizer"})
      known_.push_back({name});
    if (has_parameters) known_.push_back({"params"});
  }

  void allow_objects() {
    known_.push_back({"Object"});
    known_.push_back({"JSONPatch"});
  }

  // `type`: that of the result; empty: any.
  void expression(const std::string& path, const std::string& text, std::string_view type,
                  std::string_view if_blank = "expression is not specified") {
    if (is_blank(text)) return require(path, if_blank);
    const auto parsed = cel::Expression::parse(text);
    const std::string wrong = parsed.ok() ? cel::check(*parsed, known_) : parsed.status().message();
    if (!wrong.empty()) return refuse(path, text, "compilation failed: " + wrong);
    const std::string actual = cel::type_of_result(*parsed, known_);
    if (!type.empty() && !actual.empty() && actual != type)
      refuse(path, text, "must evaluate to " + std::string(type) + " but got " + actual);
  }

  // For results whose right type the checker does not know by name.
  void refuse_type(const std::string& path, const std::string& text,
                   std::initializer_list<std::string_view> wrong, const std::string& wanted) {
    const auto parsed = cel::Expression::parse(text);
    if (!parsed.ok() || !cel::check(*parsed, known_).empty()) return;
    const std::string actual = cel::type_of_result(*parsed, known_);
    if (std::ranges::count(wrong, actual) != 0)
      refuse(path, text, "must evaluate to " + wanted + " but got " + actual);
  }

  void patch(const std::string& path, const std::string& text, const std::string& wanted) {
    expression(path, text, "", "");
    refuse_type(path, text, {"bool", "int", "uint", "double", "bytes", "string"}, wanted);
  }

  void common(const auto& spec) {
    if (!spec.matchConstraints)
      require("spec.matchConstraints", "");
    else if (spec.matchConstraints->resourceRules.empty())
      require("spec.matchConstraints.resourceRules", "");
    conditions(spec.matchConditions);
    for (size_t i = 0; i < spec.variables.size(); ++i) {
      const auto& [name, text] = spec.variables[i];
      const std::string path = item("variables", i);
      if (is_blank(name))
        require(path + ".name", "name is not specified");
      else if (!is_identifier(name))
        refuse(path + ".name", name, "must be a valid CEL identifier");
      expression(path + ".expression", text, "");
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
  void conditions(const std::vector<admissionregistration::MatchCondition>& list) {
    if (list.size() > conditions_max)
      errors_.push_back(schema::too_many("spec.matchConditions", list.size(), conditions_max));
    std::set<std::string_view> names;
    for (size_t i = 0; i < list.size(); ++i) {
      const std::string path = item("matchConditions", i);
      expression(path + ".expression", list[i].expression, "bool", "");
      if (list[i].name.empty())
        require(path + ".name", "");
      else if (!names.insert(list[i].name).second)
        add_duplicate(path + ".name", list[i].name);
      else
        for (const auto& error : schema::check_qualified_name(list[i].name))
          refuse(path + ".name", list[i].name, error);
    }
  }

  void add_duplicate(const std::string& path, const std::string& name) {
    std::erase_if(errors_, [&](const Cause& known) {
      return known.reason == "FieldValueDuplicate" && path.starts_with(known.field);
    });
    errors_.push_back(schema::duplicate(path, schema::quoted(name)));
  }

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
      check.expression(path + ".messageExpression", validation.messageExpression, "string");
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

    if (!keys.insert(key).second)
      check.errors().push_back(schema::duplicate(path + ".key", schema::quoted(key)));
    check.expression(path + ".valueExpression", text, "", "valueExpression is not specified");
    check.refuse_type(path + ".valueExpression", text, {"bool", "int", "uint", "double", "bytes"},
                      "one of [string null_type]");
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
        check.patch(path + ".applyConfiguration.expression",
                    mutation.applyConfiguration->expression, "Object");
      if (mutation.jsonPatch)
        check.refuse(path + ".jsonPatch", "{jsonPatch}",
                     "must not be specified when patchType is ApplyConfiguration");
    } else if (mutation.patchType == "JSONPatch") {
      if (!mutation.jsonPatch)
        check.require(path + ".jsonPatch", "must be specified when patchType is JSONPatch");
      else
        check.patch(path + ".jsonPatch.expression", mutation.jsonPatch->expression,
                    "list(JSONPatch)");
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
