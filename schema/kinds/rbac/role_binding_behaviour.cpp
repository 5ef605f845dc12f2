#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/rbac/rbac.hpp"

namespace shoal {
namespace {

constexpr const char* rbac_group = "rbac.authorization.k8s.io";

void default_subject(rbac::Subject& subject) {
  if (subject.apiGroup.empty() && (subject.kind == "User" || subject.kind == "Group"))
    subject.apiGroup = rbac_group;
}

void default_role_reference(rbac::RoleRef& reference) {
  if (reference.apiGroup.empty()) reference.apiGroup = rbac_group;
}

template <class Binding>
void validate_binding_update(const schema::Box& next, const schema::Box& old, FieldErrors& errors) {
  const auto& role = next.as<Binding>().roleRef;
  if (role != old.as<Binding>().roleRef)
    errors.push_back(schema::invalid("roleRef", as_json(role), "cannot change roleRef"));
}

template <class Binding>
void write_subjects(const schema::Box& object, std::string_view kind, json::Writer& out) {
  std::vector<std::string> names;
  for (const auto& subject : object.as<Binding>().subjects) {
    if (subject.kind != kind) continue;
    const bool account = kind == "ServiceAccount";
    names.push_back(account ? subject.namespace_ + "/" + subject.name : subject.name);
  }
  out.text(joined(names, ", "));
}

template <class Binding>
struct BindingCells {
  static void users(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
    write_subjects<Binding>(object, "User", out);
  }
  static void groups(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
    write_subjects<Binding>(object, "Group", out);
  }
  static void accounts(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
    write_subjects<Binding>(object, "ServiceAccount", out);
  }
  static constexpr Cell all[] = {
      {"Users", users}, {"Groups", groups}, {"ServiceAccounts", accounts}};
};

const schema::Rules role_binding_rules[] = {
    rules_of<rbac::Subject, default_subject, nullptr>(),
    rules_of<rbac::RoleRef, default_role_reference, nullptr>()};

}  // namespace

const Behaviour rbac::RoleBinding::behaviour{
    .rules = role_binding_rules,
    .validate_update = validate_binding_update<rbac::RoleBinding>,
    .cells = BindingCells<rbac::RoleBinding>::all};
const Behaviour rbac::ClusterRoleBinding::behaviour{
    .validate_update = validate_binding_update<rbac::ClusterRoleBinding>,
    .cells = BindingCells<rbac::ClusterRoleBinding>::all};

}  // namespace shoal
