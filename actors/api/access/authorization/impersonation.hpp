#pragma once
// Impersonation: a user acts as somebody else, with the headers Impersonate-User, -Group, -Uid and
// -Extra-… (`kubectl --as`). The user needs the verb `impersonate` for each of them. Pure.

#include <memory>
#include <span>
#include <string>
#include <utility>

#include "actors/api/access/auth/token_claims.hpp"
#include "actors/api/access/authorization/authorizer.hpp"
#include "schema/base/result.hpp"

namespace shoal::api {

// The headers, before any permission is checked.
struct Impersonation {
  std::string user, uid;
  std::vector<std::string> groups;
  std::map<std::string, std::vector<std::string>> extra;
};

// Header names must be in lower case. Returns null if there are no impersonation headers, and
// Code::internal if they do not name a user.
Result<std::shared_ptr<const Impersonation>> impersonation_of(
    std::span<const std::pair<std::string, std::string>> headers);

// Returns the caller with the identity of the other user, or Forbidden.
Result<Caller> impersonate(const Authorizer& authorizer, const Caller& caller,
                           const Impersonation& other);

// Checks whether a user may act as a service account. Returns ok if the user is the account itself,
// may impersonate it, or may create its tokens. Otherwise returns Forbidden, and names the missing
// permission. The account need not exist.
Status check_acts_as(const Authorizer& authorizer, const Caller& caller, const Account& account);

}  // namespace shoal::api
