#pragma once
// Authorizer decides whether a user may do something, based on the Roles and bindings of a view.
// For a node, it also considers the pods that the node runs. Requests, access reviews and admission
// all use it. Pure.
//
// An answer is only as new as the view. A refusal must be based on a current view, because the user
// may just have received the permission through another node.

#include <memory>
#include <string>
#include <vector>

#include "actors/api/access/authorization/attributes.hpp"
#include "storage/objects/view.hpp"

namespace shoal::rbac {
struct PolicyRule;
}

namespace shoal::api {

class Grants;
using PolicyRules = std::vector<rbac::PolicyRule>;

struct Decision {
  bool allowed = false;
  std::string reason;  // as in the status of a SubjectAccessReview; may be empty
};

// Joins errors as Kubernetes does: each text once, in brackets if there are several.
std::string joined_errors(const std::vector<std::string>& errors);

class Authorizer {
 public:
  explicit Authorizer(const objects::View& view);

  // Like decide(), but faster because it does not describe the reason.
  bool allows(const Caller& caller, const Attributes& wanted) const;
  Decision decide(const Caller& caller, const Attributes& wanted) const;
  // Returns ok, or Forbidden with the message for a refused request.
  Status check(const Caller& caller, const Attributes& wanted) const;

  // Returns all rules that apply to a user in a namespace. If `missing` is given, it receives a
  // message for each binding whose role does not exist.
  PolicyRules rules_of(const Caller& caller, const std::string& namespace_,
                       std::vector<std::string>* missing = nullptr) const;

 private:
  objects::View view_;
  std::shared_ptr<const Grants> grants_;
};

// Returns Forbidden unless the caller is an administrator, who has all permissions as the
// ClusterRole cluster-admin grants them. Operations that give control of the whole cluster require
// this.
inline Status check_administrator(const objects::View& view, const Caller& caller) {
  Attributes everything;
  everything.verb = everything.group = everything.resource = "*";
  if (caller.in_group(group_masters) || Authorizer(view).allows(caller, everything)) return {};
  return {Code::forbidden, "User \"" + caller.user +
                               "\" is not an administrator; this request needs all permissions, "
                               "as the ClusterRole cluster-admin grants them"};
}

}  // namespace shoal::api
