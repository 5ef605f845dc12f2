#pragma once
// Grants: all Roles and bindings of a cluster, indexed by the users and groups that they apply to.
// Computed from a view by View::derived(), so it is shared by all requests until a role or a
// binding changes. Pure.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "actors/api/access/authorization/policy_rules.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

class Grants {
 public:
  static constexpr std::string_view sources[] = {
      "rbac.authorization.k8s.io/clusterrolebindings/", "rbac.authorization.k8s.io/clusterroles/",
      "rbac.authorization.k8s.io/rolebindings/", "rbac.authorization.k8s.io/roles/"};
  static Grants derive(const objects::View& view);

  struct Binding {
    std::string name;
    std::string namespace_;  // empty: a ClusterRoleBinding
    rbac::RoleRef role;
    std::shared_ptr<const PolicyRules> rules;  // null: the role does not exist
    std::vector<rbac::Subject> subjects;
  };
  // A binding that applies to a user because of one of its subjects.
  struct Grant {
    uint32_t binding = 0;
    uint32_t subject = 0;
    auto operator<=>(const Grant&) const = default;
  };

  // Returns the grants of a user in a namespace: first ClusterRoleBindings, then RoleBindings, in
  // the order of their names. Each binding occurs once. Without a namespace, RoleBindings do not
  // apply.
  std::vector<Grant> of(const Caller& caller, const std::string& namespace_) const;
  // Returns the grants of a user in all namespaces, in the order of the bindings.
  std::vector<Grant> everywhere(const Caller& caller) const;
  const Binding& binding(const Grant& grant) const { return bindings_[grant.binding]; }

  // Describes a grant as the reason of an allowed request.
  std::string describe(const Grant& grant) const;

 private:
  using Subjects = std::unordered_map<std::string, std::vector<Grant>>;
  struct Scope {
    Subjects users, groups;
  };
  void add(Binding binding);
  static void collect(const Scope& scope, const Caller& caller, std::vector<Grant>& out);

  std::vector<Binding> bindings_;
  Scope cluster_;
  std::unordered_map<std::string, Scope> namespaces_;
};

// "clusterrole.rbac.authorization.k8s.io "x" not found", as Kubernetes reports a missing role.
std::string missing_role(const rbac::RoleRef& role);

}  // namespace shoal::api
