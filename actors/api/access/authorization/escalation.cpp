#include "actors/api/access/authorization/escalation.hpp"

#include "actors/api/access/authorization/impersonation.hpp"
#include "actors/api/access/authorization/policy_rules.hpp"
#include "actors/api/access/request/errors.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/external/controller.hpp"
#include "schema/model/descriptor/equal.hpp"
#include "schema/model/walk/validate.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view rbac_group = "rbac.authorization.k8s.io";

class EscalationCheck {
 public:
  EscalationCheck(const objects::View& view, const Caller& caller, const schema::Kind& kind,
                  const meta::ObjectMeta& metadata, bool exists)
      : view_(view), caller_(caller), kind_(kind), metadata_(metadata), exists_(exists) {}

  Status role(const PolicyRules& rules) const {
    if (has_verb("escalate", std::string(kind_.plural), exists_ ? metadata_.name : "")) return {};
    return holds(rules);
  }

  Status cluster_role(const rbac::ClusterRole& next, const rbac::ClusterRole* old) const {
    if (has_verb("escalate", "clusterroles", exists_ ? metadata_.name : "")) return {};
    SHOAL_TRY(holds(next.rules));
    if (!next.aggregationRule && !(old && old->aggregationRule)) return {};
    // An aggregated role can get any permission.
    rbac::PolicyRule resources, urls;
    resources.verbs = resources.apiGroups = resources.resources = {"*"};
    urls.verbs = urls.nonResourceURLs = {"*"};
    if (holds({resources, urls}).ok()) return {};
    return refuse("must have cluster-admin privileges to use the aggregationRule");
  }

  Status binding(const rbac::RoleRef& role) const {
    const bool in_cluster = role.kind == "ClusterRole";
    const std::string plural = in_cluster ? "clusterroles" : "roles";
    if (has_verb("bind", plural, role.name)) return {};
    if (in_cluster) {
      const auto found = view_.get<rbac::ClusterRole>("", role.name);
      return found ? holds(found->rules) : no_role(std::string(kind_.plural), role.name);
    }
    const auto found = view_.get<rbac::Role>(metadata_.namespace_, role.name);
    return found ? holds(found->rules) : no_role(std::string(kind_.plural), role.name);
  }

 private:
  bool has_verb(std::string verb, std::string plural, std::string name) const {
    Attributes wanted;
    wanted.verb = std::move(verb);
    wanted.group = rbac_group;
    wanted.resource = std::move(plural);
    wanted.namespace_ = metadata_.namespace_;
    wanted.name = std::move(name);
    return authorizer_.allows(caller_, wanted);
  }

  Status holds(const PolicyRules& rules) const {
    std::vector<std::string> errors;
    const auto held = authorizer_.rules_of(caller_, metadata_.namespace_, &errors);
    if (!can_compare(held, rules))
      return refuse(
          "the rules have too many combinations of verbs, groups, resources and names to compare "
          "them with the permissions of user " +
          schema::quoted(caller_.user) + "; split the role into smaller ones");
    const auto missing = missing_rules(held, rules);
    if (missing.empty()) return {};
    std::string why = "user " + schema::quoted(caller_.user) +
                      " (groups=" + quoted_list(caller_.groups) +
                      ") is attempting to grant RBAC permissions not currently held:";
    for (const auto& line : describe(missing)) why += "\n" + line;
    if (!errors.empty()) why += "; resolution errors: [" + joined_errors(errors) + "]";
    return refuse(why);
  }

  Status refuse(std::string_view why) const {
    return forbidden({std::string(rbac_group), std::string(kind_.plural), ""}, metadata_.name, why);
  }
  static Status no_role(const std::string& plural, const std::string& name) {
    return not_found({std::string(rbac_group), plural, ""}, name);
  }

  const objects::View& view_;
  const Caller& caller_;
  const schema::Kind& kind_;
  const meta::ObjectMeta& metadata_;
  const bool exists_;
  const Authorizer authorizer_{view_};
};

bool only_owners_differ(const schema::Kind& kind, const schema::Box& next, const schema::Box& old) {
  schema::Box compared = next.clone();
  auto& metadata = objects::metadata_of(kind, compared);
  const auto& before = objects::metadata_of(kind, old);
  metadata.ownerReferences = before.ownerReferences;
  metadata.finalizers = before.finalizers;
  metadata.managedFields = before.managedFields;
  return schema::equal(*kind.structure, compared.get(), old.get());
}

// The account of the stored Controller counts too. Otherwise a user could take over another user's
// controller.
Status check_controller(const objects::View& view, const Caller& caller, const schema::Kind& kind,
                        const schema::Box& next, const schema::Box* old) {
  const Authorizer authorizer(view);
  for (const schema::Box* version : {&next, old}) {
    if (!version) continue;
    const auto& account = version->as<external::Controller>().spec.serviceAccount;
    const Status allowed = check_acts_as(authorizer, caller, {account.namespace_, account.name});
    if (allowed.ok()) continue;
    return forbidden({std::string(kind.group), std::string(kind.plural), ""},
                     objects::metadata_of(kind, next).name,
                     "the controller acts as the service account " + account.namespace_ + "/" +
                         account.name + ": " + allowed.message());
  }
  return {};
}

}  // namespace

Status check_escalation(const objects::View& view, const Caller& caller, const schema::Kind& kind,
                        const schema::Box& next, const schema::Box* old) {
  const bool is_controller = next.is<external::Controller>();
  if ((kind.group != rbac_group && !is_controller) || caller.in_group(group_masters)) return {};
  if (old && only_owners_differ(kind, next, *old)) return {};
  if (is_controller) return check_controller(view, caller, kind, next, old);
  const EscalationCheck check(view, caller, kind, objects::metadata_of(kind, next), old != nullptr);
  if (next.is<rbac::Role>()) return check.role(next.as<rbac::Role>().rules);
  if (next.is<rbac::ClusterRole>())
    return check.cluster_role(next.as<rbac::ClusterRole>(),
                              old ? &old->as<rbac::ClusterRole>() : nullptr);
  if (next.is<rbac::RoleBinding>()) return check.binding(next.as<rbac::RoleBinding>().roleRef);
  if (next.is<rbac::ClusterRoleBinding>())
    return check.binding(next.as<rbac::ClusterRoleBinding>().roleRef);
  return {};
}

}  // namespace shoal::api
