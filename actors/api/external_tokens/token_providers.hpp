#pragma once
// TokenProviders checks a token with the OpenID Connect provider that issued it, and then with the
// webhook. Thread safe.

#include <memory>
#include <vector>

#include "actors/api/access/auth/external_tokens.hpp"
#include "actors/api/external_tokens/oidc_provider.hpp"
#include "actors/api/external_tokens/token_webhook.hpp"

namespace shoal::api {

class TokenProviders final : public ExternalTokens {
 public:
  // `webhook` may be null.
  TokenProviders(std::vector<std::unique_ptr<OidcProvider>> issuers,
                 std::unique_ptr<TokenWebhook> webhook)
      : issuers_(std::move(issuers)), webhook_(std::move(webhook)) {}
  ~TokenProviders() override { close(); }  // the threads of the issuers use the webhook

  void check(const std::string& token, const std::string& client, Done done) override;
  void close() override;

 private:
  OidcProvider* issuer_of(const std::string& token) const;

  const std::vector<std::unique_ptr<OidcProvider>> issuers_;
  const std::unique_ptr<TokenWebhook> webhook_;
};

}  // namespace shoal::api
