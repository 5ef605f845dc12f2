#include "actors/api/external_tokens/token_providers.hpp"

#include "schema/base/json/parse.hpp"

namespace shoal::api {

OidcProvider* TokenProviders::issuer_of(const std::string& token) const {
  const auto claims = json::parse(tls::unverified_claims(token));
  const json::Value* issuer = claims.ok() ? claims->find("iss") : nullptr;
  if (!issuer) return nullptr;
  for (const auto& one : issuers_)
    if (one->issuer() == issuer->text_or_empty()) return one.get();
  return nullptr;
}

void TokenProviders::check(const std::string& token, const std::string& client, Done done) {
  const auto ask_webhook = [this, token, client, done](TokenAnswer refused) {
    if (refused.caller || refused.error == too_many_tokens || !webhook_)
      return done(std::move(refused));
    webhook_->check(token, client, done);
  };
  if (OidcProvider* issuer = issuer_of(token)) return issuer->check(token, ask_webhook);
  ask_webhook({});
}

void TokenProviders::close() {
  for (const auto& issuer : issuers_) issuer->close();
  if (webhook_) webhook_->close();
}

}  // namespace shoal::api
