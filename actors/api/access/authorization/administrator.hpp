#pragma once
// An administrator has all permissions, as the ClusterRole cluster-admin grants them. Operations
// that give control of the whole cluster require an administrator. Pure.

#include "actors/api/access/authorization/authorizer.hpp"

namespace shoal::api {

// The error is `forbidden`.
inline Status check_administrator(const objects::View& view, const Caller& caller) {
  Attributes everything;
  everything.verb = everything.group = everything.resource = "*";
  if (caller.in_group(group_masters) || Authorizer(view).allows(caller, everything)) return {};
  return {Code::forbidden, "User \"" + caller.user +
                               "\" is not an administrator; this request needs all permissions, "
                               "as the ClusterRole cluster-admin grants them"};
}

}  // namespace shoal::api
