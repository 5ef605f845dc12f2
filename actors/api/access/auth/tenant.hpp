#pragma once
// Names the tenant whose limits a user's requests count towards. Pure.

#include <string>

#include "actors/api/access/auth/token_claims.hpp"

namespace shoal::api {

// Anyone who may write a namespace can create service accounts, so those of a namespace are one
// tenant, which has the name of the namespace. Each other user is a tenant of its own.
inline std::string tenant_of(const std::string& user) {
  const auto account = account_of(user);
  return account ? account->namespace_ : "user " + user;
}

}  // namespace shoal::api
