#pragma once
// VerifiedTokens verifies the signatures of tokens and caches the valid ones, because a
// verification takes longer than most requests. Keeps at most 2 * tokens_max tokens, by their
// hashes. Thread safe.

#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "actors/api/access/auth/token_claims.hpp"
#include "actors/net/tls/jwt.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::api {

inline constexpr size_t verified_tokens_max = 8192;

class VerifiedTokens {
 public:
  using ClaimsPtr = std::shared_ptr<const TokenClaims>;

  VerifiedTokens(std::vector<tls::VerificationKey> keys, std::vector<std::string> issuers,
                 size_t tokens_max = verified_tokens_max)
      : keys_(std::move(keys)), issuers_(std::move(issuers)), tokens_max_(tokens_max) {}

  // Returns not_found if the token has another issuer, and unauthorized if its signature is wrong.
  Result<ClaimsPtr> verify(std::string_view token);
  size_t size() const;

 private:
  using Table = std::unordered_map<std::string, ClaimsPtr>;
  ClaimsPtr find(const std::string& hash);
  void keep(const std::string& hash, const ClaimsPtr& claims);

  const std::vector<tls::VerificationKey> keys_;
  const std::vector<std::string> issuers_;
  const size_t tokens_max_;
  mutable Mutex mutex_;
  // When `recent_` is full, it replaces `older_`. Tokens in use are moved back.
  Table recent_ GUARDED_BY(mutex_), older_ GUARDED_BY(mutex_);
};

}  // namespace shoal::api
