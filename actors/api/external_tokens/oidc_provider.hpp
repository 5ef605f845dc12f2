#pragma once
// OidcProvider checks the tokens of one OpenID Connect provider. It fetches the provider's keys
// when the first token arrives, and again when no known key has signed a token, but not too often.
// Thread safe.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/api/access/auth/external_tokens.hpp"
#include "actors/api/oidc/jwt_authenticator.hpp"
#include "actors/net/tls/jwt.hpp"
#include "schema/base/executor.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"

namespace shoal::api {

// The minimum time between two attempts to fetch the keys.
inline constexpr shoal::Duration key_refresh_interval = std::chrono::seconds(10);
inline constexpr size_t tokens_waiting_max = 1024;  // waiting for keys; more are refused

class OidcProvider {
 public:
  using Keys = std::vector<tls::VerificationKey>;
  struct Setup {
    JwtAuthenticator settings;
    const Clock* clock = nullptr;
    std::function<Result<Keys>(const JwtAuthenticator&)> fetch;  // may block
    std::unique_ptr<Executor> worker;                            // runs `fetch`
    std::function<void(const std::string& why)> on_failed;       // if the keys cannot be fetched
  };
  explicit OidcProvider(Setup setup)
      : setup_(std::move(setup)), worker_(std::move(setup_.worker)) {}

  const std::string& issuer() const { return setup_.settings.issuer; }
  void check(const std::string& token, ExternalTokens::Done done);
  void close();  // waits for `fetch`

 private:
  struct Waiting {
    std::string token;
    ExternalTokens::Done done;
  };
  // Returns nothing if no known key has signed the token.
  std::optional<TokenAnswer> answer(const std::string& token) const;
  bool wait_for_keys(const std::string& token, const ExternalTokens::Done& done);
  void refresh();

  Setup setup_;
  mutable Mutex mutex_;
  std::shared_ptr<const Keys> keys_ GUARDED_BY(mutex_);
  std::optional<MonoTime> refreshed_ GUARDED_BY(mutex_);
  bool refreshing_ GUARDED_BY(mutex_) = false;
  std::vector<Waiting> waiting_ GUARDED_BY(mutex_);
  std::unique_ptr<Executor> worker_ GUARDED_BY(mutex_);  // its thread uses the members above
};

// Fetches the keys over HTTPS, from the URL in the provider's discovery document.
Result<OidcProvider::Keys> fetch_keys(const JwtAuthenticator& settings);

}  // namespace shoal::api
