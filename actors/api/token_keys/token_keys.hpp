#pragma once
// Creates api::Tokens from keys: signs and verifies tokens, and writes the documents with which
// others verify them.

#include <memory>
#include <string>
#include <vector>

#include "actors/api/access/auth/tokens.hpp"
#include "actors/net/tls/jwt.hpp"

namespace shoal::api {

struct TokenKeys {
  tls::PrivateKey signer;
  std::vector<tls::PublicKey> accepted;  // must contain that of `signer`
  std::vector<std::string> issuers;      // at least one
  std::vector<std::string> audiences;    // empty: the issuers
  std::string key_set_url;               // in the OpenID configuration
};

// `find_static` may be null. Returns invalid if a key cannot be used for tokens.
Result<std::shared_ptr<const Tokens>> make_tokens(
    const TokenKeys& keys,
    std::function<std::optional<Caller>(std::string_view token)> find_static);

// Returns Tokens that use the keys of whatever `current` returns at each call. Everything else must
// be the same in all its results. `current` must be thread safe and never return null.
std::shared_ptr<const Tokens> follow_tokens(
    const std::function<std::shared_ptr<const Tokens>()>& current);

}  // namespace shoal::api
