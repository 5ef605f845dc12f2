#pragma once
// JwtAuthenticator describes an OpenID Connect provider whose tokens the API server accepts, and
// how their claims become a user. It comes from a file with an AuthenticationConfiguration of
// Kubernetes. Pure.

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/api/access/auth/caller.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "schema/cel/expression.hpp"

namespace shoal::api {

// Where an attribute of the user comes from: a claim, whose value gets the prefix, or an
// expression.
struct ClaimSource {
  std::string claim, prefix;
  std::optional<cel::Expression> expression;
  bool is_set() const { return !claim.empty() || expression; }
};

// A condition that the claims or the user must meet.
struct TokenRule {
  std::string claim, value;  // the claim must have this value, unless there is an expression
  std::optional<cel::Expression> expression;
  std::string message;
};

struct JwtAuthenticator {
  std::string issuer;         // an https URL
  std::string discovery_url;  // of the OpenID configuration
  std::string ca_pem;         // empty: the authorities of this machine
  std::vector<std::string> audiences;
  std::vector<TokenRule> claim_rules, user_rules;
  ClaimSource username, groups, uid;
  std::vector<std::pair<std::string, cel::Expression>> extra;  // by key
};

inline constexpr size_t authenticators_max = 64;

// Code::invalid: the message names the first wrong field.
Result<std::vector<JwtAuthenticator>> read_authentication_config(std::string_view text);

// Returns the user of a token that one of the provider's keys has signed. Code::unauthorized: the
// token is expired, meant for others, or breaks a rule.
Result<Caller> user_of_claims(const JwtAuthenticator& from, std::string_view claims_json,
                              WallTime now);

}  // namespace shoal::api
