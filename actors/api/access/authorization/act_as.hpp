#pragma once
// Decides whether a user may act as a service account. Pure.

#include "actors/api/access/auth/token_claims.hpp"
#include "actors/api/access/authorization/authorizer.hpp"

namespace shoal::api {

// Returns ok if the user is the account itself, may impersonate it, or may create its tokens.
// Otherwise returns Forbidden, and names the missing permission. The account need not exist.
Status check_acts_as(const Authorizer& authorizer, const Caller& caller, const Account& account);

}  // namespace shoal::api
