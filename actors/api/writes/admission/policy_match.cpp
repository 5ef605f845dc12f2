#include "actors/api/writes/admission/policy_match.hpp"

#include "actors/api/writes/webhook/select.hpp"
#include "schema/base/contains.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/model/walk/select.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

using admissionregistration::MatchResources;
using admissionregistration::NamedRuleWithOperations;
using admissionregistration::RuleWithOperations;

// Returns the rules for objects with this name.
std::vector<RuleWithOperations> rules_for(std::string_view name,
                                          const std::vector<NamedRuleWithOperations>& rules) {
  std::vector<RuleWithOperations> found;
  for (const auto& rule : rules) {
    if (!rule.resourceNames.empty() && !contains(rule.resourceNames, name)) continue;
    auto& made = found.emplace_back();
    made.operations = rule.operations;
    made.apiGroups = rule.apiGroups;
    made.apiVersions = rule.apiVersions;
    made.resources = rule.resources;
    made.scope = rule.scope;
  }
  return found;
}

RuleWithOperations rule_for_everything() {
  RuleWithOperations rule;
  rule.operations = rule.apiGroups = rule.apiVersions = {"*"};
  rule.resources = {"*/*"};
  return rule;
}

Result<schema::LabelSelector> selector_of(const schema::Boxed<meta::LabelSelector>& selector) {
  if (!selector) return schema::LabelSelector();
  return schema::label_selector_of(*selector);
}

}  // namespace

const Result<cel::Expression>& Expressions::parsed(const std::string& text) const {
  Lock lock(mutex_);
  const auto at = parsed_.find(text);
  if (at != parsed_.end()) return at->second;
  const WorkMark mark(policies_component, policy_key);
  return parsed_.emplace(text, cel::Expression::parse(text)).first->second;
}

Result<schema::KindPtr> matching_version(const webhook::AdmissionAttributes& attributes,
                                         const schema::Boxed<MatchResources>& resources) {
  if (!resources) return schema::KindPtr(&attributes.kind);
  webhook::Selection selection(attributes);
  webhook::Hook excluded, included;
  excluded.equivalent = included.equivalent = resources->matchPolicy != "Exact";
  excluded.rules = rules_for(attributes.name, resources->excludeResourceRules);
  SHOAL_ASSIGN(const schema::KindPtr exception, selection.version_for(excluded));
  if (exception) return schema::KindPtr();
  included.rules = resources->resourceRules.empty()
                       ? std::vector{rule_for_everything()}
                       : rules_for(attributes.name, resources->resourceRules);
  SHOAL_ASSIGN(included.namespaces, selector_of(resources->namespaceSelector));
  SHOAL_ASSIGN(included.objects, selector_of(resources->objectSelector));
  return selection.version_for(included);
}

Result<schema::KindPtr> parameter_kind(
    const objects::View& view, const schema::Boxed<admissionregistration::ParamKind>& wanted) {
  if (!wanted) return schema::KindPtr();
  const auto kinds = view.kinds();
  for (const schema::Kind& kind : *kinds)
    if (kind.api_version == wanted->apiVersion && kind.kind == wanted->kind)
      return schema::KindPtr(&kind);
  return Status(Code::invalid, "failed to find resource referenced by paramKind: '" +
                                   wanted->apiVersion + ", Kind=" + wanted->kind + "'");
}

Result<std::vector<PolicyParameter>> parameters_of(
    const objects::View& view, const schema::KindPtr& kind,
    const schema::Boxed<admissionregistration::ParamRef>& reference, std::string_view namespace_) {
  if (!kind || !reference) return std::vector<PolicyParameter>(1);
  std::string place;
  if (kind->namespaced) {
    place = reference->namespace_.empty() ? namespace_ : reference->namespace_;
    if (place.empty())
      return Status(Code::invalid,
                    "cannot use namespaced paramRef in policy binding that matches cluster-scoped "
                    "resources");
  } else if (!reference->namespace_.empty()) {
    return Status(Code::invalid,
                  "paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
  }
  std::vector<PolicyParameter> found;
  if (!reference->name.empty()) {
    if (auto object = view.get(*kind, place, reference->name)) found.push_back({kind, object});
  } else {
    SHOAL_ASSIGN(const auto selector, selector_of(reference->selector));
    view.each(*kind, place, [&](const objects::BoxPtr& object) {
      if (selector.matches(objects::metadata_of(*kind, *object).labels))
        found.push_back({kind, object});
      return true;
    });
  }
  if (found.empty() && reference->parameterNotFoundAction == "Deny")
    return Status(Code::invalid,
                  "no params found for policy binding with `Deny` parameterNotFoundAction");
  return found;
}

}  // namespace shoal::api
