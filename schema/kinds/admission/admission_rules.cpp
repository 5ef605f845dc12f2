// Configurations of admission webhooks.

#include <algorithm>
#include <cstdio>
#include <set>

#include "schema/base/contains.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/admission/admission.hpp"
#include "schema/kinds/admission/expressions.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/common/webhook_rules.hpp"

namespace shoal {
namespace {

constexpr int32_t webhook_timeout_max_s = 30;

// Fully qualified: at least three labels, such as hook.example.com.
void validate_webhook_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  if (name.empty()) return;
  const auto wrong = schema::check_dns1123_subdomain(name);
  add_invalid(errors, path, name, wrong);
  if (wrong.empty() && std::ranges::count(name, '.') < 2)
    errors.push_back(
        schema::invalid(path, schema::quoted(name),
                        "should be a domain with at least three segments separated by dots"));
}

// Refuses an empty list, and one in which "*" is not alone.
void validate_choice(const std::vector<std::string>& list, const std::string& path,
                     const char* others, FieldErrors& errors) {
  if (list.empty()) errors.push_back(schema::required(path));
  if (list.size() > 1 && contains(list, "*"))
    errors.push_back(schema::invalid(
        path, as_json(list), std::string("if '*' is present, must not specify other ") + others));
}

template <class Rule>
void validate_webhook_rule(const Rule& rule, const std::string& path, FieldErrors& errors) {
  validate_choice(rule.operations, path + ".operations", "operations", errors);
  for (size_t i = 0; i < rule.operations.size(); ++i)
    add_unless_one_of(errors, item_path(path, "operations", i), rule.operations[i],
                      {"*", "CONNECT", "CREATE", "DELETE", "UPDATE"});
  validate_choice(rule.apiGroups, path + ".apiGroups", "API groups", errors);
  validate_choice(rule.apiVersions, path + ".apiVersions", "API versions", errors);
  for (size_t i = 0; i < rule.apiVersions.size(); ++i)
    add_if_empty(errors, item_path(path, "apiVersions", i), rule.apiVersions[i]);
  const std::string resources = path + ".resources";
  if (rule.resources.empty()) errors.push_back(schema::required(resources));
  std::set<std::string> wildcards;  // such as pods/* and */status
  for (size_t i = 0; i < rule.resources.size(); ++i) {
    const std::string& name = rule.resources[i];
    const size_t slash = name.find('/');
    if (name.empty()) errors.push_back(schema::required(item_path(path, "resources", i)));
    if (slash == name.npos) continue;
    for (const std::string& wider : {name.substr(0, slash) + "/*", "*" + name.substr(slash)})
      if (wildcards.contains(wider))
        add_invalid(errors, item_path(path, "resources", i), name,
                    {"if '" + wider + "' is present, must not specify " + name});
    if (name != "*/*" && name.find('*') != name.npos) wildcards.insert(name);
  }
  const auto has = [&](const char* name) { return contains(rule.resources, name); };
  const auto whole = [](const std::string& name) {
    return name != "*" && name.find('/') == std::string::npos;
  };
  if (rule.resources.size() > 1 && has("*/*"))
    errors.push_back(schema::invalid(resources, as_json(rule.resources),
                                     "if '*/*' is present, must not specify other resources"));
  if (has("*") && std::ranges::any_of(rule.resources, whole))
    errors.push_back(schema::invalid(
        resources, as_json(rule.resources),
        "if '*' is present, must not specify other resources without subresources"));
}

template <class Webhook>
void validate_webhook(const Webhook& hook, const std::string& path, FieldErrors& errors) {
  validate_webhook_name(hook.name, path + ".name", errors);
  const auto& effects = hook.sideEffects;
  if (!effects)
    errors.push_back(
        schema::required(path + ".sideEffects", "must specify one of None, NoneOnDryRun"));
  else if (*effects != "None" && *effects != "NoneOnDryRun")
    errors.push_back(schema::not_supported(path + ".sideEffects", schema::quoted(*effects),
                                           {"None", "NoneOnDryRun"}));
  if (hook.timeoutSeconds &&
      (*hook.timeoutSeconds < 1 || *hook.timeoutSeconds > webhook_timeout_max_s))
    errors.push_back(schema::invalid(path + ".timeoutSeconds", std::to_string(*hook.timeoutSeconds),
                                     "the timeout value must be between 1 and 30 seconds"));
  validate_webhook_client(hook.clientConfig, path + ".clientConfig", errors);
  const std::string versions = path + ".admissionReviewVersions";
  if (hook.admissionReviewVersions.empty())
    errors.push_back(schema::required(versions, "must specify one of v1, v1beta1"));
  validate_review_versions(hook.admissionReviewVersions, versions, errors);
  validate_match_conditions(hook.matchConditions, path + ".matchConditions", errors);
}

void validate_named_rule(const admissionregistration::NamedRuleWithOperations& rule,
                         const std::string& path, FieldErrors& errors) {
  std::set<std::string_view> seen;
  for (size_t i = 0; i < rule.resourceNames.size(); ++i) {
    const std::string &name = rule.resourceNames[i], place = item_path(path, "resourceNames", i);
    add_invalid(errors, place, name, schema::check_path_segment(name));
    if (!seen.insert(name).second) errors.push_back(schema::duplicate(place, schema::quoted(name)));
  }
  validate_webhook_rule(rule, path, errors);
}

void validate_parameters_reference(const admissionregistration::ParamRef& reference,
                                   const std::string& path, FieldErrors& errors) {
  if (!reference.name.empty())
    add_unless_valid(errors, path + ".name", reference.name, schema::check_path_segment);
  if (!reference.name.empty() && reference.selector)
    for (const char* field : {".name", ".selector"})
      errors.push_back(schema::forbidden(path + field, "name and selector are mutually exclusive"));
  const auto& action = reference.parameterNotFoundAction;
  if (action.value_or("").empty())
    errors.push_back(schema::required(path + ".parameterNotFoundAction"));
  else
    add_unless_one_of(errors, path + ".parameterNotFoundAction", *action, {"Deny", "Allow"});
}

void validate_parameters_kind(const admissionregistration::ParamKind& kind, const std::string& path,
                              FieldErrors& errors) {
  const std::string field = path + ".apiVersion";
  const auto parts = split_at(kind.apiVersion, '/');
  if (parts.size() == 2 && !parts.front().empty())
    add_invalid(errors, field, parts.front(), schema::check_dns1123_subdomain(parts.front()));
  if (kind.apiVersion.empty())
    errors.push_back(schema::required(field));
  else if (parts.size() > 2)
    add_invalid(errors, field, kind.apiVersion,
                {"unexpected GroupVersion string: " + kind.apiVersion});
  else if (parts.back().empty())
    add_invalid(errors, field, kind.apiVersion, {"version must be specified"});
  else
    add_invalid(errors, field, parts.back(), schema::check_dns1035_label(parts.back()));
  if (kind.kind.empty()) return errors.push_back(schema::required(path + ".kind"));
  for (const std::string& error : schema::check_dns1035_label(to_lower(kind.kind)))
    add_invalid(errors, path + ".kind", kind.kind,
                {"may have mixed case, but should otherwise match: " + error});
}

// A deletion has no object that a policy could change.
void validate_mutated(const schema::Boxed<admissionregistration::MatchResources>& matched,
                      const std::string& path, FieldErrors& errors) {
  if (!matched) return;
  for (const auto& rule : matched->resourceRules)
    for (const std::string& operation : rule.operations)
      add_unless_one_of(errors, path + ".resourceRules.operations", operation,
                        {"*", "CONNECT", "CREATE", "UPDATE"});
}

void validate_mutating_policy(const admissionregistration::MutatingAdmissionPolicySpec& spec,
                              const std::string& path, FieldErrors& errors) {
  validate_mutated(spec.matchConstraints, path + ".matchConstraints", errors);
}

void validate_annotation_keys(const admissionregistration::ValidatingAdmissionPolicy& policy,
                              const std::string&, FieldErrors& errors) {
  for (size_t i = 0; i < policy.spec.auditAnnotations.size(); ++i) {
    const std::string key = policy.metadata.name + "/" + policy.spec.auditAnnotations[i].key;
    add_invalid(errors, item_path("spec", "auditAnnotations", i) + ".key", key,
                schema::check_label_key(key));
  }
}

// Reports the first character that cannot begin a step of a JSONPath.
void validate_expression_warning(const admissionregistration::ExpressionWarning& warning,
                                 const std::string& path, FieldErrors& errors) {
  const std::string_view reference = trim(warning.fieldRef);
  bool in_field = false;
  char before = 0;
  for (const char c : reference.substr(0, reference.find_first_of("[\"'"))) {
    in_field = c == '.' ? before != '.' : c != ' ' && (in_field || is_alphanumeric({&c, 1}));
    before = c;
    if (in_field || is_alphanumeric({&c, 1}, "._ @$+-")) continue;
    char code[8];
    std::snprintf(code, sizeof code, "U+%04X", static_cast<unsigned char>(c));
    return add_invalid(errors, path + ".fieldRef", reference,
                       {"invalid JSONPath: unrecognized character in action: " + std::string(code) +
                        " '" + c + "'"});
  }
}

void validate_policy_status(const admissionregistration::ValidatingAdmissionPolicyStatus& status,
                            const std::string& path, FieldErrors& errors) {
  validate_conditions(status.conditions, path + ".conditions", errors);
}

template <class Spec>
void validate_policy_binding(const Spec& spec, const std::string& path, FieldErrors& errors) {
  add_unless_name(errors, path + ".policyName", spec.policyName);
  if (spec.paramRef && spec.paramRef->name.empty() && !spec.paramRef->selector)
    errors.push_back(
        schema::required(path + ".paramRef", "one of name or selector must be specified"));
  if constexpr (requires { spec.validationActions; }) {
    const auto& actions = spec.validationActions;
    std::set<std::string_view> seen;
    for (size_t i = 0; i < actions.size(); ++i)
      if (!seen.insert(actions[i]).second)
        errors.push_back(
            schema::duplicate(item_path(path, "validationActions", i), schema::quoted(actions[i])));
    if (seen.contains("Deny") && seen.contains("Warn"))
      errors.push_back(schema::invalid(
          path + ".validationActions", as_json(actions),
          "must not contain both Deny and Warn (repeating the same validation failure information "
          "in the API response and headers serves no purpose)"));
    if (actions.empty()) errors.push_back(schema::required(path + ".validationActions"));
  } else {
    validate_mutated(spec.matchResources, path + ".matchResources", errors);
  }
}

template <class Configuration>
void validate_webhook_names(const Configuration& configuration, const std::string&,
                            FieldErrors& errors) {
  std::set<std::string_view> names;
  for (size_t i = 0; i < configuration.webhooks.size(); ++i) {
    const std::string& name = configuration.webhooks[i].name;
    if (!name.empty() && !names.insert(name).second)
      errors.push_back(
          schema::duplicate(item_path("", "webhooks", i) + ".name", schema::quoted(name)));
  }
}

}  // namespace

std::span<const schema::Rules> admission_rules() {
  using namespace admissionregistration;
  static const schema::Rules list[] = {
      rules_of<RuleWithOperations, nullptr, validate_webhook_rule<RuleWithOperations>>(),
      rules_of<NamedRuleWithOperations, nullptr, validate_named_rule>(),
      rules_of<ParamRef, nullptr, validate_parameters_reference>(),
      rules_of<ParamKind, nullptr, validate_parameters_kind>(),
      rules_of<MutatingAdmissionPolicySpec, nullptr, validate_mutating_policy>(),
      rules_of<ValidatingAdmissionPolicy, nullptr, validate_annotation_keys>(),
      rules_of<ExpressionWarning, nullptr, validate_expression_warning>(),
      rules_of<ValidatingAdmissionPolicyStatus, nullptr, validate_policy_status>(),
      rules_of<MutatingAdmissionPolicyBindingSpec, nullptr,
               validate_policy_binding<MutatingAdmissionPolicyBindingSpec>>(),
      rules_of<ValidatingAdmissionPolicyBindingSpec, nullptr,
               validate_policy_binding<ValidatingAdmissionPolicyBindingSpec>>(),
      rules_of<MutatingWebhook, nullptr, validate_webhook<MutatingWebhook>>(),
      rules_of<ValidatingWebhook, nullptr, validate_webhook<ValidatingWebhook>>(),
      rules_of<MutatingWebhookConfiguration, nullptr,
               validate_webhook_names<MutatingWebhookConfiguration>>(),
      rules_of<ValidatingWebhookConfiguration, nullptr,
               validate_webhook_names<ValidatingWebhookConfiguration>>()};
  return list;
}

}  // namespace shoal
