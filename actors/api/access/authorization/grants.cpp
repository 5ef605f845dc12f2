#include "actors/api/access/authorization/grants.hpp"

#include <algorithm>
#include <map>

#include "actors/api/access/auth/token_claims.hpp"

namespace shoal::api {
namespace {

using RulesPtr = std::shared_ptr<const PolicyRules>;

// The rules of roles, each copied once. Decoded roles are not kept, because they are much larger.
class RoleRules {
 public:
  explicit RoleRules(const objects::View& view) : view_(view) {}

  RulesPtr find(const std::string& namespace_, const rbac::RoleRef& role) {
    if (role.kind == "ClusterRole") return copy<rbac::ClusterRole>("", role.name);
    return copy<rbac::Role>(namespace_, role.name);
  }

 private:
  template <class Role>
  RulesPtr copy(const std::string& namespace_, const std::string& name) {
    const auto [place, fresh] = known_.try_emplace({namespace_, name});
    if (!fresh) return place->second;
    const auto role = view_.get<Role>(namespace_, name);
    if (role) place->second = std::make_shared<const PolicyRules>(role->rules);
    return place->second;
  }

  const objects::View& view_;
  std::map<std::pair<std::string, std::string>, RulesPtr> known_;
};

}  // namespace

Grants Grants::derive(const objects::View& view) {
  Grants grants;
  RoleRules roles(view);
  const auto add_all = [&](const auto& bindings) {
    for (const auto& binding : bindings) {
      const auto& metadata = binding->metadata;
      grants.add({metadata.name, metadata.namespace_, binding->roleRef,
                  roles.find(metadata.namespace_, binding->roleRef), binding->subjects});
    }
  };
  add_all(view.list<rbac::ClusterRoleBinding>(""));
  add_all(view.list<rbac::RoleBinding>(""));
  return grants;
}

void Grants::add(Binding binding) {
  Scope& scope = binding.namespace_.empty() ? cluster_ : namespaces_[binding.namespace_];
  const auto number = static_cast<uint32_t>(bindings_.size());
  for (uint32_t i = 0; i < binding.subjects.size(); ++i) {
    const auto& subject = binding.subjects[i];
    if (subject.kind == "User") scope.users[subject.name].push_back({number, i});
    if (subject.kind == "Group") scope.groups[subject.name].push_back({number, i});
    if (subject.kind != "ServiceAccount") continue;
    const auto& namespace_ = subject.namespace_.empty() ? binding.namespace_ : subject.namespace_;
    if (!namespace_.empty())
      scope.users[account_user(namespace_, subject.name)].push_back({number, i});
  }
  bindings_.push_back(std::move(binding));
}

void Grants::collect(const Scope& scope, const Caller& caller, std::vector<Grant>& out) {
  const auto append = [&](const Subjects& subjects, const std::string& name) {
    const auto found = subjects.find(name);
    if (found != subjects.end()) out.insert(out.end(), found->second.begin(), found->second.end());
  };
  append(scope.users, caller.user);
  for (const auto& group : caller.groups) append(scope.groups, group);
}

std::vector<Grants::Grant> Grants::of(const Caller& caller, const std::string& namespace_) const {
  std::vector<Grant> found;
  collect(cluster_, caller, found);
  if (const auto scope = namespaces_.find(namespace_); scope != namespaces_.end())
    collect(scope->second, caller, found);
  std::sort(found.begin(), found.end());
  const auto same = [](const Grant& a, const Grant& b) { return a.binding == b.binding; };
  found.erase(std::unique(found.begin(), found.end(), same), found.end());
  return found;
}

std::vector<Grants::Grant> Grants::everywhere(const Caller& caller) const {
  std::vector<Grant> found;
  collect(cluster_, caller, found);
  std::string_view last;  // the bindings of a namespace follow each other
  for (const Binding& each : bindings_) {
    if (!each.namespace_.empty() && each.namespace_ != last)
      collect(namespaces_.at(each.namespace_), caller, found);
    last = each.namespace_;
  }
  std::sort(found.begin(), found.end());
  return found;
}

std::string Grants::describe(const Grant& grant) const {
  const auto& binding = bindings_[grant.binding];
  const auto& subject = binding.subjects[grant.subject];
  std::string text = binding.namespace_.empty() ? "ClusterRoleBinding" : "RoleBinding";
  text += " \"" + binding.name;
  if (!binding.namespace_.empty()) text += "/" + binding.namespace_;
  text += "\" of " + binding.role.kind + " \"" + binding.role.name + "\" to " + subject.kind +
          " \"" + subject.name;
  if (subject.kind == "ServiceAccount")
    text += "/" + (subject.namespace_.empty() ? binding.namespace_ : subject.namespace_);
  return text + "\"";
}

std::string missing_role(const rbac::RoleRef& role) {
  const std::string_view name = role.kind == "ClusterRole" ? "clusterrole" : "role";
  return std::string(name) + ".rbac.authorization.k8s.io \"" + role.name + "\" not found";
}

}  // namespace shoal::api
