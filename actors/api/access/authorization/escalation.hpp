#pragma once
// Prevents escalation of permissions: a user can create a role, or bind one, only if the user has
// all permissions of the role. The verbs `escalate` and `bind` lift this restriction. A user can
// write a Controller only if the user may act as its service account. Pure.

#include "actors/api/access/authorization/authorizer.hpp"
#include "schema/model/descriptor/box.hpp"

namespace shoal::api {

// `old` is null for a new object. Returns ok for objects of all other kinds. Also returns ok if
// only owners and finalizers change, because the garbage collector must be able to change them.
Status check_escalation(const objects::View& view, const Caller& caller, const schema::Kind& kind,
                        const schema::Box& next, const schema::Box* old);

}  // namespace shoal::api
