// Flow schemas and priority levels of the API's request limits.

#include <algorithm>
#include <cmath>
#include <set>

#include "schema/base/contains.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/flowcontrol/flowcontrol.hpp"

namespace shoal {
namespace {

constexpr int32_t precedence_max = 10'000;
constexpr int32_t queues_max = 10'000'000;

bool all_of_them(const std::vector<std::string>& list) {
  return contains(list, "*");
}

// `missing` is reported for an empty list. If "*" is in the list, it must be alone.
void validate_targets(const std::vector<std::string>& list, const std::string& path,
                      const char* missing, const char* others, FieldErrors& errors) {
  if (list.empty())
    errors.push_back(schema::required(path, missing));
  else if (list.size() > 1 && all_of_them(list))
    errors.push_back(schema::invalid(
        path, as_json(list), std::string("if '*' is present, must not specify other ") + others));
}

void validate_verbs(const std::vector<std::string>& verbs, const std::string& path,
                    FieldErrors& errors) {
  const std::vector<std::string> known = {"create", "delete", "deletecollection", "get",  "list",
                                          "patch",  "proxy",  "update",           "watch"};
  validate_targets(verbs, path, "verbs must contain at least one value", "verbs", errors);
  const auto unknown = [&](const std::string& verb) { return !contains(known, verb); };
  if (!all_of_them(verbs) && std::ranges::any_of(verbs, unknown))
    errors.push_back(schema::not_supported(path, as_json(verbs), known));
}

void validate_resource_rule(const flowcontrol::ResourcePolicyRule& rule, const std::string& path,
                            FieldErrors& errors) {
  validate_verbs(rule.verbs, path + ".verbs", errors);
  validate_targets(rule.apiGroups, path + ".apiGroups",
                   "resource rules must supply at least one api group", "api groups", errors);
  validate_targets(rule.resources, path + ".resources",
                   "resource rules must supply at least one resource", "resources", errors);
  if (!rule.namespaces.empty() || !rule.clusterScope)
    validate_targets(
        rule.namespaces, path + ".namespaces",
        "resource rules that are not cluster scoped must supply at least one namespace",
        "namespaces", errors);
  for (size_t i = 0; i < rule.namespaces.size() && !all_of_them(rule.namespaces); ++i)
    for (const auto& error : schema::check_dns1123_label(rule.namespaces[i]))
      add_invalid(errors, item_path(path, "namespaces", i), rule.namespaces[i],
                  {"each member of this list must be '*' or a DNS-1123 label; " + error});
}

schema::FieldErrors check_url_pattern(std::string_view url) {
  if (url.empty()) return {"must not be empty"};
  if (!url.starts_with('/')) return {"must start with slash"};
  if (url.find(' ') != url.npos) return {"must not contain white-space"};
  if (url.find("//") != url.npos) return {"must not contain double slash"};
  if (url.ends_with("/*")) url.remove_suffix(1);
  if (url.find('*') != url.npos) return {"wildcard can only do suffix matching"};
  return {};
}

void validate_account_subject(const flowcontrol::ServiceAccountSubject& account,
                              const std::string& path, FieldErrors& errors) {
  if (account.name != "*") add_unless_name(errors, path + ".name", account.name);
  if (account.namespace_.empty())
    errors.push_back(
        schema::required(path + ".namespace", "must specify namespace for service account"));
  else
    add_unless_valid(errors, path + ".namespace", account.namespace_, schema::check_dns1123_label);
}

template <class Status>
void validate_flow_status(const Status& status, const std::string& path, FieldErrors& errors) {
  std::set<std::string_view> types;
  for (size_t i = 0; i < status.conditions.size(); ++i) {
    const std::string &type = status.conditions[i].type,
                      place = item_path(path, "conditions", i) + ".type";
    if (!types.insert(type).second)
      errors.push_back(schema::duplicate(place, schema::quoted(type)));
    add_if_empty(errors, place, type);
  }
}

void validate_url_rule(const flowcontrol::NonResourcePolicyRule& rule, const std::string& path,
                       FieldErrors& errors) {
  validate_verbs(rule.verbs, path + ".verbs", errors);
  validate_targets(rule.nonResourceURLs, path + ".nonResourceURLs",
                   "nonResourceURLs must contain at least one value", "non-resource URLs", errors);
  for (size_t i = 0; i < rule.nonResourceURLs.size() && !all_of_them(rule.nonResourceURLs); ++i)
    add_invalid(errors, item_path(path, "nonResourceURLs", i), rule.nonResourceURLs[i],
                check_url_pattern(rule.nonResourceURLs[i]));
}

void validate_flow_subject(const flowcontrol::Subject& subject, const std::string& path,
                           FieldErrors& errors) {
  struct Part {
    std::string field, kind;
    bool set;
  };
  const Part parts[] = {{"serviceAccount", "ServiceAccount", subject.serviceAccount.has_value()},
                        {"user", "User", subject.user.has_value()},
                        {"group", "Group", subject.group.has_value()}};
  if (std::ranges::find(parts, subject.kind, &Part::kind) == std::end(parts)) {
    errors.push_back(schema::not_supported(path + ".kind", schema::quoted(subject.kind),
                                           {"Group", "ServiceAccount", "User"}));
    return;
  }
  if (subject.kind == "ServiceAccount" && subject.serviceAccount)
    validate_account_subject(*subject.serviceAccount, path + ".serviceAccount", errors);
  if (subject.kind == "User" && subject.user)
    add_if_empty(errors, path + ".user.name", subject.user->name);
  if (subject.kind == "Group" && subject.group)
    add_if_empty(errors, path + ".group.name", subject.group->name);
  for (const Part& part : parts) {
    const std::string place = path + "." + part.field, kind = "subject kind is";
    if (part.kind == subject.kind && !part.set)
      errors.push_back(schema::required(
          place, part.field + " is required when " + kind + " '" + part.kind + "'"));
    if (part.kind != subject.kind && part.set)
      errors.push_back(schema::forbidden(
          place, part.field + " is forbidden when " + kind + " not '" + part.kind + "'"));
  }
}

void validate_flow_rule(const flowcontrol::PolicyRulesWithSubjects& rule, const std::string& path,
                        FieldErrors& errors) {
  if (rule.subjects.empty())
    errors.push_back(
        schema::required(path + ".subjects", "subjects must contain at least one value"));
  if (rule.resourceRules.empty() && rule.nonResourceRules.empty())
    errors.push_back(schema::required(
        path, "at least one of resourceRules and nonResourceRules has to be non-empty"));
}

void validate_flow_schema(const flowcontrol::FlowSchema& flow, const std::string&,
                          FieldErrors& errors) {
  const auto& spec = flow.spec;
  const auto refuse = [&](const char* why) {
    errors.push_back(
        schema::invalid("spec.matchingPrecedence", std::to_string(spec.matchingPrecedence), why));
  };
  if (spec.matchingPrecedence <= 0) refuse("must be a positive value");
  if (spec.matchingPrecedence > precedence_max) refuse("must not be greater than 10000");
  if (spec.matchingPrecedence == 1 && flow.metadata.name != "exempt")
    refuse("only the schema named 'exempt' may have matchingPrecedence 1");
  const auto& method = spec.distinguisherMethod;
  if (method && method->type != "ByUser" && method->type != "ByNamespace")
    errors.push_back(schema::not_supported("spec.distinguisherMethod.type", as_json(*method),
                                           {"ByNamespace", "ByUser"}));
  const std::string level = "spec.priorityLevelConfiguration.name";
  const std::string& name = spec.priorityLevelConfiguration.name;
  if (name.empty())
    errors.push_back(schema::required(level, "must reference a priority level"));
  else
    add_invalid(errors, level, name, schema::check_dns1123_subdomain(name));
}

void validate_queuing(const flowcontrol::QueuingConfiguration& queuing, const std::string& path,
                      FieldErrors& errors) {
  const auto refuse = [&](const char* field, int32_t value, const std::string& why) {
    errors.push_back(schema::invalid(path + field, std::to_string(value), why));
  };
  if (queuing.queueLengthLimit <= 0)
    refuse(".queueLengthLimit", queuing.queueLengthLimit, "must be positive");
  if (queuing.queues <= 0) refuse(".queues", queuing.queues, "must be positive");
  if (queuing.queues > queues_max)
    refuse(".queues", queuing.queues, "must not be greater than 10000000");
  if (queuing.handSize <= 0) refuse(".handSize", queuing.handSize, "must be positive");
  if (queuing.handSize > queuing.queues)
    refuse(".handSize", queuing.handSize,
           "should not be greater than queues (" + std::to_string(queuing.queues) + ")");
  // Shuffle sharding chooses all handSize queues with the bits of one hash.
  constexpr double hash_bits = 60;
  if (queuing.handSize > 0 && queuing.handSize <= queuing.queues &&
      std::ceil(std::log2(queuing.queues) * queuing.handSize) > hash_bits)
    refuse(".handSize", queuing.handSize,
           "required entropy bits of deckSize " + std::to_string(queuing.queues) +
               " and handSize " + std::to_string(queuing.handSize) +
               " should not be greater than 60");
}

void require_parts(const flowcontrol::LimitResponse& response, const std::string& path,
                   FieldErrors& errors) {
  if (response.type != "Queue" && response.queuing)
    errors.push_back(schema::forbidden(path + ".queuing", ""));
  if (response.type == "Queue" && !response.queuing)
    errors.push_back(schema::required(path + ".queuing"));
  if (response.type.empty()) errors.push_back(schema::required(path + ".type"));
}

void validate_limit_response(const flowcontrol::LimitResponse& response, const std::string& path,
                             FieldErrors& errors) {
  if (!response.type.empty())
    add_unless_one_of(errors, path + ".type", response.type, {"Queue", "Reject"});
  require_parts(response, path, errors);
}

// For limited and for exempt levels.
template <class Level>
void validate_shares(const Level& level, const std::string& path, FieldErrors& errors) {
  const auto refuse_negative = [&](const std::optional<int32_t>& value, const char* field,
                                   const char* why) {
    if (value.value_or(0) < 0)
      errors.push_back(schema::invalid(path + field, std::to_string(*value), why));
  };
  refuse_negative(level.nominalConcurrencyShares, ".nominalConcurrencyShares",
                  "must be a non-negative integer");
  add_unless_between(errors, path + ".lendablePercent", level.lendablePercent.value_or(0), 0, 100);
  if constexpr (requires { level.borrowingLimitPercent; })
    refuse_negative(level.borrowingLimitPercent, ".borrowingLimitPercent",
                    "if specified, must be a non-negative integer");
}

void validate_priority_level(const flowcontrol::PriorityLevelConfiguration& level,
                             const std::string&, FieldErrors& errors) {
  const auto& spec = level.spec;
  if ((level.metadata.name == "exempt") != (spec.type == "Exempt"))
    errors.push_back(schema::invalid("spec.type", schema::quoted(spec.type),
                                     "must be 'Exempt' if and only if `name` is 'exempt'"));
}

void validate_level_spec(const flowcontrol::PriorityLevelConfigurationSpec& spec,
                         const std::string&, FieldErrors& errors) {
  if (spec.type.empty())
    errors.push_back(schema::required("spec.type"));
  else
    add_unless_one_of(errors, "spec.type", spec.type, {"Exempt", "Limited"});
  if (spec.type == "Limited" && !spec.limited) errors.push_back(schema::required("spec.limited"));
  if (spec.type != "Limited" && spec.limited) {
    errors.push_back(schema::forbidden("spec.limited", ""));
    require_parts(spec.limited->limitResponse, "spec.limited.limitResponse", errors);
  }
  if (spec.type != "Exempt" && spec.exempt) errors.push_back(schema::forbidden("spec.exempt", ""));
}

}  // namespace

std::span<const schema::Rules> flowcontrol_rules() {
  static const schema::Rules list[] = {
      rules_of<flowcontrol::FlowSchema, nullptr, validate_flow_schema>(),
      rules_of<flowcontrol::PolicyRulesWithSubjects, nullptr, validate_flow_rule>(),
      rules_of<flowcontrol::Subject, nullptr, validate_flow_subject>(),
      rules_of<flowcontrol::ResourcePolicyRule, nullptr, validate_resource_rule>(),
      rules_of<flowcontrol::NonResourcePolicyRule, nullptr, validate_url_rule>(),
      rules_of<flowcontrol::PriorityLevelConfiguration, nullptr, validate_priority_level>(),
      rules_of<flowcontrol::PriorityLevelConfigurationSpec, nullptr, validate_level_spec>(),
      rules_of<flowcontrol::LimitedPriorityLevelConfiguration, nullptr, validate_shares>(),
      rules_of<flowcontrol::ExemptPriorityLevelConfiguration, nullptr, validate_shares>(),
      rules_of<flowcontrol::FlowSchemaStatus, nullptr, validate_flow_status>(),
      rules_of<flowcontrol::PriorityLevelConfigurationStatus, nullptr, validate_flow_status>(),
      rules_of<flowcontrol::LimitResponse, nullptr, validate_limit_response>(),
      rules_of<flowcontrol::QueuingConfiguration, nullptr, validate_queuing>()};
  return list;
}

}  // namespace shoal
