// Roles and their bindings.

#include <algorithm>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/rbac/rbac.hpp"

namespace shoal {
namespace {

const std::string rbac_api_group = "rbac.authorization.k8s.io";

void validate_subject(const rbac::Subject& subject, bool namespaced, const std::string& path,
                      FieldErrors& errors) {
  const std::string group = schema::quoted(subject.apiGroup);
  if (subject.kind == "ServiceAccount") {
    if (!subject.name.empty())
      add_invalid(errors, path + ".name", subject.name,
                  schema::check_dns1123_subdomain(subject.name));
    if (!subject.apiGroup.empty())
      errors.push_back(schema::not_supported(path + ".apiGroup", group, {""}));
    if (!namespaced && subject.namespace_.empty())
      errors.push_back(schema::required(path + ".namespace"));
  } else if (subject.kind == "User" || subject.kind == "Group") {
    if (subject.apiGroup != rbac_api_group)
      errors.push_back(schema::not_supported(path + ".apiGroup", group, {rbac_api_group}));
  } else {
    errors.push_back(schema::not_supported(path + ".kind", schema::quoted(subject.kind),
                                           {"ServiceAccount", "User", "Group"}));
  }
}

void validate_bound_role(const rbac::RoleRef& role, const std::vector<std::string>& kinds,
                         FieldErrors& errors) {
  if (role.apiGroup != rbac_api_group)
    errors.push_back(
        schema::not_supported("roleRef.apiGroup", schema::quoted(role.apiGroup), {rbac_api_group}));
  if (std::ranges::find(kinds, role.kind) == kinds.end())
    errors.push_back(schema::not_supported("roleRef.kind", schema::quoted(role.kind), kinds));
  if (!role.name.empty())
    add_invalid(errors, "roleRef.name", role.name, schema::check_path_segment(role.name));
}

void validate_role_binding(const rbac::RoleBinding& binding, const std::string&,
                           FieldErrors& errors) {
  validate_bound_role(binding.roleRef, {"Role", "ClusterRole"}, errors);
  for (size_t i = 0; i < binding.subjects.size(); ++i)
    validate_subject(binding.subjects[i], true, item_path("", "subjects", i), errors);
}

void validate_cluster_binding(const rbac::ClusterRoleBinding& binding, const std::string&,
                              FieldErrors& errors) {
  validate_bound_role(binding.roleRef, {"ClusterRole"}, errors);
  for (size_t i = 0; i < binding.subjects.size(); ++i)
    validate_subject(binding.subjects[i], false, item_path("", "subjects", i), errors);
}

void validate_permissions(const std::vector<rbac::PolicyRule>& rules, bool namespaced,
                          FieldErrors& errors) {
  for (size_t i = 0; i < rules.size(); ++i) {
    const auto& rule = rules[i];
    const std::string path = item_path("", "rules", i), urls = path + ".nonResourceURLs";
    if (rule.verbs.empty()) errors.push_back(schema::required(path + ".verbs"));
    if (!rule.nonResourceURLs.empty()) {
      const std::string text = as_json(rule.nonResourceURLs);
      if (namespaced)
        errors.push_back(
            schema::invalid(urls, text, "namespaced rules cannot apply to non-resource URLs"));
      if (!rule.apiGroups.empty() || !rule.resources.empty() || !rule.resourceNames.empty())
        errors.push_back(schema::invalid(
            urls, text, "rules cannot apply to both regular resources and non-resource URLs"));
      continue;
    }
    if (rule.apiGroups.empty())
      errors.push_back(schema::required(path + ".apiGroups",
                                        "resource rules must supply at least one api group"));
    if (rule.resources.empty())
      errors.push_back(schema::required(path + ".resources",
                                        "resource rules must supply at least one resource"));
  }
}

void validate_role(const rbac::Role& role, const std::string&, FieldErrors& errors) {
  validate_permissions(role.rules, true, errors);
}

void validate_cluster_role(const rbac::ClusterRole& role, const std::string&, FieldErrors& errors) {
  validate_permissions(role.rules, false, errors);
  if (role.aggregationRule && role.aggregationRule->clusterRoleSelectors.empty())
    errors.push_back(schema::required(
        "aggregationRule.clusterRoleSelectors",
        "at least one clusterRoleSelector required if aggregationRule is non-nil"));
  if (!role.aggregationRule) return;
  const auto& selectors = role.aggregationRule->clusterRoleSelectors;
  for (size_t i = 0; i < selectors.size(); ++i) {
    const std::string path = item_path("aggregationRule", "clusterRoleSelectors", i);
    const size_t known = errors.size();
    validate_label_selector(selectors[i], path, errors);
    if (errors.size() > known)
      errors.push_back(schema::invalid(path, "null", "invalid label selector."));
  }
}

}  // namespace

std::span<const schema::Rules> rbac_rules() {
  static const schema::Rules list[] = {
      rules_of<rbac::Role, nullptr, validate_role>(),
      rules_of<rbac::ClusterRole, nullptr, validate_cluster_role>(),
      rules_of<rbac::RoleBinding, nullptr, validate_role_binding>(),
      rules_of<rbac::ClusterRoleBinding, nullptr, validate_cluster_binding>()};
  return list;
}

}  // namespace shoal
