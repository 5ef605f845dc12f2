// Configurations of admission webhooks.

#include <algorithm>
#include <set>

#include "schema/kinds/admission/admission.hpp"
#include "schema/kinds/admission/match_conditions.hpp"
#include "schema/kinds/common/group_rules.hpp"
#include "schema/kinds/common/paths.hpp"

namespace shoal {
namespace {

constexpr int32_t webhook_timeout_max_s = 30;
constexpr const char* url_form = "; desired format: https://host[/path]";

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

void validate_webhook_url(const std::string& url, const std::string& path, FieldErrors& errors) {
  const auto refuse = [&](std::string_view part, const std::string& why) {
    errors.push_back(schema::invalid(path, schema::quoted(part), why));
  };
  const size_t colon = url.find("://");
  const std::string scheme = colon == std::string::npos ? "" : url.substr(0, colon);
  std::string rest = colon == std::string::npos ? url : url.substr(colon + 3);
  if (scheme != "https")
    refuse(scheme, std::string("'https' is the only allowed URL scheme") + url_form);
  const auto cut = [&rest](char separator) {
    const size_t at = rest.find(separator);
    if (at == std::string::npos) return std::string();
    const std::string tail = rest.substr(at + 1);
    rest.resize(at);
    return tail;
  };
  const std::string fragment = cut('#'), query = cut('?');
  std::string host = colon == std::string::npos ? "" : rest.substr(0, rest.find('/'));
  const size_t at = host.rfind('@');
  if (at != std::string::npos)
    refuse(host.substr(0, at), "user information is not permitted in the URL");
  if (host.empty()) refuse("", std::string("host must be specified") + url_form);
  if (!fragment.empty()) refuse(fragment, "fragments are not permitted in the URL");
  if (!query.empty()) refuse(query, "query parameters are not permitted in the URL");
}

void validate_service_path(const std::string& text, const std::string& path, FieldErrors& errors) {
  const auto refuse = [&](const std::string& why) {
    errors.push_back(schema::invalid(path, schema::quoted(text), why));
  };
  if (text.empty() || text == "/") return;
  if (text == "//") return refuse("segment[0] may not be empty");
  if (text[0] != '/') refuse("must start with a '/'");
  std::string_view rest = std::string_view(text).substr(1);
  if (rest.ends_with('/')) rest.remove_suffix(1);
  for (size_t i = 0, begin = 0; begin <= rest.size(); ++i) {
    const size_t end = std::min(rest.find('/', begin), rest.size());
    const std::string segment = "segment[" + std::to_string(i) + "]";
    if (end == begin)
      refuse(segment + " may not be empty");
    else
      for (const auto& error : schema::check_dns1123_subdomain(rest.substr(begin, end - begin)))
        refuse(segment + ": " + error);
    begin = end + 1;
  }
}

void validate_webhook_client(const admissionregistration::WebhookClientConfig& client,
                             const std::string& path, FieldErrors& errors) {
  if (client.url.has_value() == client.service.has_value()) {
    errors.push_back(schema::required(path, "exactly one of url or service is required"));
  } else if (client.url) {
    validate_webhook_url(*client.url, path + ".url", errors);
  } else {
    const auto& service = *client.service;
    const std::string place = path + ".service";
    // Kubernetes reports each of these two fields with the name of the other.
    add_if_empty(errors, place + ".name", service.namespace_);
    add_if_empty(errors, place + ".namespace", service.name);
    if (service.port && (*service.port < 1 || *service.port > 65535))
      errors.push_back(
          schema::invalid(place + ".port", std::to_string(*service.port),
                          "port is not valid: must be between 1 and 65535, inclusive"));
    if (service.path) validate_service_path(*service.path, place + ".path", errors);
  }
}

void validate_review_versions(const std::vector<std::string>& versions, const std::string& path,
                              FieldErrors& errors) {
  std::set<std::string_view> seen;
  for (size_t i = 0; i < versions.size(); ++i) {
    const std::string place = path + "[" + std::to_string(i) + "]";
    if (!seen.insert(versions[i]).second)
      errors.push_back(schema::invalid(place, schema::quoted(versions[i]), "duplicate version"));
    else
      add_invalid(errors, place, versions[i], schema::check_dns1035_label(versions[i]));
  }
  if (versions.empty())
    errors.push_back(schema::required(path, "must specify one of v1, v1beta1"));
  else if (!seen.contains("v1") && !seen.contains("v1beta1"))
    errors.push_back(
        schema::invalid(path, as_json(versions), "must include at least one of v1, v1beta1"));
}

// Refuses an empty list, and one in which "*" is not alone.
void validate_choice(const std::vector<std::string>& list, const std::string& path,
                     const char* others, FieldErrors& errors) {
  if (list.empty()) errors.push_back(schema::required(path));
  if (list.size() > 1 && std::ranges::find(list, "*") != list.end())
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
  const auto has = [&](const char* name) {
    return std::ranges::find(rule.resources, name) != rule.resources.end();
  };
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
  validate_review_versions(hook.admissionReviewVersions, path + ".admissionReviewVersions", errors);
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
  for (const std::string& error : schema::check_dns1035_label(lowered(kind.kind)))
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
                schema::check_qualified_name(key));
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
