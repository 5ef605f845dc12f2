#include "actors/api/external_tokens/oidc_provider.hpp"

namespace shoal::api {

std::optional<TokenAnswer> OidcProvider::answer(const std::string& token) const {
  std::shared_ptr<const Keys> keys;
  {
    Lock lock(mutex_);
    keys = keys_;
  }
  if (!keys) return std::nullopt;
  const auto claims = tls::verify_jwt(*keys, token);
  if (!claims.ok()) return std::nullopt;
  auto user = user_of_claims(setup_.settings, *claims, setup_.clock->wall());
  TokenAnswer answer;
  if (user.ok())
    answer.caller = std::move(*user);
  else
    answer.error = user.status().message();
  return answer;
}

void OidcProvider::check(const std::string& token, ExternalTokens::Done done) {
  if (auto known = answer(token)) return done(std::move(*known));
  if (wait_for_keys(token, done)) return;
  Lock lock(mutex_);
  const bool full = waiting_.size() >= tokens_waiting_max;
  lock.unlock();
  done({.error = full ? too_many_tokens : "oidc: no key of the issuer has signed the token"});
}

// Returns false if the keys are new enough.
bool OidcProvider::wait_for_keys(const std::string& token, const ExternalTokens::Done& done) {
  Lock lock(mutex_);
  if (!worker_ || waiting_.size() >= tokens_waiting_max) return false;
  if (!refreshing_) {
    if (refreshed_ && setup_.clock->mono() - *refreshed_ < key_refresh_interval) return false;
    refreshing_ = true;
    worker_->post([this] { refresh(); });
  }
  waiting_.push_back({token, done});
  return true;
}

void OidcProvider::refresh() {
  auto keys = setup_.fetch(setup_.settings);
  std::vector<Waiting> waiting;
  {
    Lock lock(mutex_);
    refreshing_ = false;
    refreshed_ = setup_.clock->mono();
    // The provider may be down for a while. Its old keys remain valid.
    if (keys.ok()) keys_ = std::make_shared<const Keys>(std::move(*keys));
    waiting.swap(waiting_);
  }
  if (!keys.ok() && setup_.on_failed) setup_.on_failed(keys.status().message());
  // The keys were just fetched, so no token waits again.
  for (const Waiting& one : waiting) check(one.token, one.done);
}

void OidcProvider::close() {
  std::unique_ptr<Executor> worker;
  Lock lock(mutex_);
  worker.swap(worker_);
}

}  // namespace shoal::api
