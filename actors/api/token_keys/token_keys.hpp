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
  std::vector<tls::PublicKey> accepted;  // must contain the public key of `signer`
  std::vector<std::string> issuers;      // at least one
  std::vector<std::string> audiences;    // empty: the issuers
  std::string key_set_url;               // in the OpenID configuration
};

// `find_static` may be null. Returns invalid if a key cannot be used for tokens.
Result<std::shared_ptr<const Tokens>> make_tokens(
    const TokenKeys& keys,
    std::function<std::optional<Caller>(std::string_view token)> find_static);

// Returns Tokens that call `current` for each operation, so they always use the current keys. The
// results of `current` may differ only in their keys. `current` must be thread safe and never
// return null.
std::shared_ptr<const Tokens> rotating_tokens(
    const std::function<std::shared_ptr<const Tokens>()>& current);

}  // namespace shoal::api
