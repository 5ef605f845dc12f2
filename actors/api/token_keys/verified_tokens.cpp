#include "actors/api/token_keys/verified_tokens.hpp"

#include <algorithm>

#include "schema/base/sha256.hpp"

namespace shoal::api {

Result<VerifiedTokens::ClaimsPtr> VerifiedTokens::verify(std::string_view token) {
  const std::string hash = sha256_hex(token);
  if (auto known = find(hash)) return known;
  // The issuer is read first, so that tokens of others cost no verification.
  const auto unverified = read_claims(tls::unverified_claims(token));
  if (!unverified.ok() || std::ranges::find(issuers_, unverified->issuer) == issuers_.end())
    return Status(Code::not_found, "the token has another issuer");
  SHOAL_ASSIGN(const std::string json, tls::verify_jwt(keys_, token));
  SHOAL_ASSIGN(TokenClaims claims, read_claims(json));
  auto verified = std::make_shared<const TokenClaims>(std::move(claims));
  keep(hash, verified);
  return verified;
}

VerifiedTokens::ClaimsPtr VerifiedTokens::find(const std::string& hash) {
  Lock lock(mutex_);
  if (auto at = recent_.find(hash); at != recent_.end()) return at->second;
  auto at = older_.find(hash);
  if (at == older_.end()) return nullptr;
  auto claims = at->second;
  if (recent_.size() < tokens_max_) recent_.insert(older_.extract(at));
  return claims;
}

void VerifiedTokens::keep(const std::string& hash, const ClaimsPtr& claims) {
  Lock lock(mutex_);
  if (recent_.size() >= tokens_max_) {
    older_ = std::move(recent_);
    recent_.clear();
  }
  recent_[hash] = claims;
}

size_t VerifiedTokens::size() const {
  Lock lock(mutex_);
  return recent_.size() + older_.size();
}

}  // namespace shoal::api
