#include "actors/controllers/bootstrap/default_objects.hpp"

#include <algorithm>

#include "actors/api/access/authorization/policy_rules.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view auto_update = "rbac.authorization.kubernetes.io/autoupdate";

// These functions return whether they have changed `to`.
template <class Map>
bool add_keys(const Map& from, Map& to) {
  const size_t before = to.size();
  for (const auto& [key, value] : from)
    if (!to.contains(key)) to[key] = value;
  return to.size() != before;
}

template <class T>
bool add_elements(const std::vector<T>& from, std::vector<T>& to) {
  const size_t before = to.size();
  for (const auto& element : from)
    if (std::find(to.begin(), to.end(), element) == to.end()) to.push_back(element);
  return to.size() != before;
}

bool add_rules(const api::PolicyRules& from, api::PolicyRules& to) {
  const auto missing = api::missing_rules(to, from);
  to.insert(to.end(), missing.begin(), missing.end());
  return !missing.empty();
}

bool complete_role(const schema::Box& wanted, schema::Box& next) {
  if (wanted.is<rbac::Role>())
    return add_rules(wanted.as<rbac::Role>().rules, next.as<rbac::Role>().rules);
  const auto& from = wanted.as<rbac::ClusterRole>();
  auto& to = next.as<rbac::ClusterRole>();
  if (!from.aggregationRule) return add_rules(from.rules, to.rules);
  if (!to.aggregationRule) to.aggregationRule.emplace();
  return add_elements(from.aggregationRule->clusterRoleSelectors,
                      to.aggregationRule->clusterRoleSelectors);
}

template <class Binding>
std::optional<objects::Operation> reconcile_binding(const schema::Kind& kind,
                                                    const schema::Box& wanted, schema::Box next,
                                                    bool changed) {
  auto& binding = next.as<Binding>();
  if (!(wanted.as<Binding>().roleRef == binding.roleRef))
    return objects::remove_unchanged(kind, binding.metadata);
  changed |= add_elements(wanted.as<Binding>().subjects, binding.subjects);
  if (!changed) return std::nullopt;
  return objects::update_of(kind, std::move(next));
}

}  // namespace

std::optional<objects::Operation> reconcile_role(const schema::Kind& kind,
                                                 const schema::Box& wanted,
                                                 const schema::Box& existing) {
  if (kind.group != "rbac.authorization.k8s.io") return std::nullopt;
  const auto& from = objects::metadata_of(kind, wanted);
  const auto* allowed = objects::metadata_of(kind, existing).annotations.get(auto_update);
  if (allowed && *allowed == "false") return std::nullopt;
  schema::Box next = existing.clone();
  auto& metadata = objects::metadata_of(kind, next);
  bool changed = add_keys(from.labels, metadata.labels);
  changed |= add_keys(from.annotations, metadata.annotations);
  if (next.is<rbac::ClusterRoleBinding>())
    return reconcile_binding<rbac::ClusterRoleBinding>(kind, wanted, std::move(next), changed);
  if (next.is<rbac::RoleBinding>())
    return reconcile_binding<rbac::RoleBinding>(kind, wanted, std::move(next), changed);
  changed |= complete_role(wanted, next);
  if (!changed) return std::nullopt;
  return objects::update_of(kind, std::move(next));
}

}  // namespace shoal::controllers
