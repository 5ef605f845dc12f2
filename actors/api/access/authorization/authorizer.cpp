#include "actors/api/access/authorization/authorizer.hpp"

#include <algorithm>

#include "actors/api/access/authorization/grants.hpp"
#include "actors/api/access/authorization/node_authorizer.hpp"

namespace shoal::api {
namespace {

// Probes must work before the default roles exist.
bool is_probe(const Attributes& wanted) {
  return !wanted.is_resource() && wanted.verb == "get" &&
         (wanted.path == "/healthz" || wanted.path == "/livez" || wanted.path == "/readyz");
}

bool any_allows(const PolicyRules& rules, const Attributes& wanted) {
  return std::any_of(rules.begin(), rules.end(),
                     [&](const rbac::PolicyRule& rule) { return allows(rule, wanted); });
}

}  // namespace

std::string joined_errors(const std::vector<std::string>& errors) {
  std::vector<std::string> shown;
  for (const auto& error : errors)
    if (std::find(shown.begin(), shown.end(), error) == shown.end()) shown.push_back(error);
  if (shown.size() < 2) return shown.empty() ? std::string() : shown.front();
  std::string text = "[";
  for (const auto& error : shown) text += (text.size() > 1 ? ", " : "") + error;
  return text + "]";
}

Authorizer::Authorizer(const objects::View& view) : view_(view), grants_(view.derived<Grants>()) {}

bool Authorizer::allows(const Caller& caller, const Attributes& wanted) const {
  if (caller.in_group(group_masters) || is_probe(wanted)) return true;
  if (const auto node = node_of(caller); node && decide_for_node(view_, *node, wanted).allowed)
    return true;
  const auto granted = grants_->of(caller, wanted.namespace_);
  return std::any_of(granted.begin(), granted.end(), [&](const Grants::Grant& grant) {
    const auto& rules = grants_->binding(grant).rules;
    return rules && any_allows(*rules, wanted);
  });
}

Decision Authorizer::decide(const Caller& caller, const Attributes& wanted) const {
  if (caller.in_group(group_masters)) return {true, ""};
  std::string node_reason;
  if (const auto node = node_of(caller)) {
    auto decision = decide_for_node(view_, *node, wanted);
    if (decision.allowed) return decision;
    node_reason = std::move(decision.reason);
  }
  std::vector<std::string> errors;
  for (const auto& grant : grants_->of(caller, wanted.namespace_)) {
    const auto& binding = grants_->binding(grant);
    if (!binding.rules)
      errors.push_back(missing_role(binding.role));
    else if (any_allows(*binding.rules, wanted))
      return {true, "RBAC: allowed by " + grants_->describe(grant)};
  }
  if (is_probe(wanted)) return {true, ""};
  if (errors.empty()) return {false, node_reason};
  if (!node_reason.empty()) node_reason += "\n";
  return {false, node_reason + "rbac: RBAC: " + joined_errors(errors)};
}

Status Authorizer::check(const Caller& caller, const Attributes& wanted) const {
  if (allows(caller, wanted)) return {};
  return refusal(caller, wanted, decide(caller, wanted).reason);
}

PolicyRules Authorizer::rules_of(const Caller& caller, const std::string& namespace_,
                                 std::vector<std::string>* missing) const {
  PolicyRules rules;
  for (const auto& grant : grants_->of(caller, namespace_)) {
    const auto& binding = grants_->binding(grant);
    if (binding.rules)
      rules.insert(rules.end(), binding.rules->begin(), binding.rules->end());
    else if (missing)
      missing->push_back(missing_role(binding.role));
  }
  return rules;
}

}  // namespace shoal::api
