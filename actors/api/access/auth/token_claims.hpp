#pragma once
// TokenClaims is the payload of a service account's JSON Web Token, as in Kubernetes. Pure.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::api {

// The issuer of tokens that are stored in Secrets. They do not expire.
inline constexpr std::string_view legacy_issuer = "kubernetes/serviceaccount";

// An object that a token refers to. Another object with the same name has another uid.
struct TokenObject {
  std::string name;
  std::string uid;
  bool operator==(const TokenObject&) const = default;
};

struct TokenClaims {
  std::string issuer;
  std::string subject;                 // system:serviceaccount:NAMESPACE:NAME
  std::string id;                      // a UUID, which audit logs show
  std::vector<std::string> audiences;  // may be empty only for tokens of legacy_issuer
  // Unix time in seconds; 0: not set.
  int64_t issued = 0;
  int64_t not_before = 0;
  int64_t expires = 0;
  int64_t warn_after = 0;  // when the token should have been replaced by a new one
  std::string namespace_;
  TokenObject account;
  // The token is valid only as long as these exist. With a pod, `node` is not checked.
  std::optional<TokenObject> pod, secret, node;
  bool operator==(const TokenClaims&) const = default;
};

std::string print_claims(const TokenClaims& claims);
// Ignores claims that it does not know. Code::unauthorized: the text is malformed.
Result<TokenClaims> read_claims(std::string_view json);

// Returns the user name of a service account.
std::string account_user(std::string_view namespace_, std::string_view name);
struct Account {
  std::string namespace_, name;
};
// The inverse of account_user(). Returns nothing if the user is not a service account.
std::optional<Account> account_of(std::string_view user);

// Returns the tenant whose limits a user's requests count towards. Anyone who may write to a
// namespace can create service accounts. All service accounts of a namespace are therefore one
// tenant, named after the namespace. Every other user is its own tenant.
inline std::string tenant_of(const std::string& user) {
  const auto account = account_of(user);
  return account ? account->namespace_ : "user " + user;
}

}  // namespace shoal::api
