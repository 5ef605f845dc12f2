#pragma once
// Names the tenant whose limits a user's requests count towards. Pure.

#include <string>

#include "actors/api/access/auth/token_claims.hpp"

namespace shoal::api {

// Anyone who may write to a namespace can create service accounts. All service accounts of a
// namespace are therefore one tenant, named after the namespace. Every other user is its own
// tenant.
inline std::string tenant_of(const std::string& user) {
  const auto account = account_of(user);
  return account ? account->namespace_ : "user " + user;
}

}  // namespace shoal::api
