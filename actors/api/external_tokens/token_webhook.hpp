#pragma once
// TokenWebhook authenticates tokens by sending TokenReviews to a server, and caches the results.
// Thread safe.

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/api/access/auth/external_tokens.hpp"
#include "actors/api/external_tokens/webhook_config.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/rate_limiter.hpp"
#include "schema/base/time.hpp"

namespace shoal {
class IoLoop;
}
namespace shoal::http {
class Call;
class Client;
}  // namespace shoal::http

namespace shoal::api {

inline constexpr size_t reviews_kept_max = 4096;
// Anybody can make up tokens, so a new review is never refused. At this limit, the client with the
// most reviews loses its oldest one instead.
inline constexpr size_t reviews_under_way_max = 1024;
// The minimum time between two calls of `on_failed`. Anybody can send tokens that cause failures.
inline constexpr shoal::Duration review_report_interval = std::chrono::seconds(10);

class TokenWebhook {
 public:
  struct Setup {
    WebhookServer server;
    std::vector<std::string> audiences;  // of the API server
    shoal::Duration kept_for = std::chrono::minutes(2);
    const Clock* clock = nullptr;
    std::function<void(const std::string& why)> on_failed;  // if there is no answer
    std::shared_ptr<IoLoop> loop;                           // see http::ClientOptions
  };
  // Code::invalid: the URL is malformed.
  static Result<std::unique_ptr<TokenWebhook>> create(Setup setup);
  ~TokenWebhook();

  void check(const std::string& token, const std::string& client, ExternalTokens::Done done);
  void close();  // ends reviews that are under way

 private:
  struct Known {
    TokenAnswer answer;
    MonoTime until;
  };
  struct Review {
    std::string client;
    std::shared_ptr<http::Call> call;
  };
  TokenWebhook(Setup setup, std::string path, std::string authority,
               std::unique_ptr<http::Client> client);
  const TokenAnswer* find(const std::string& hash) const REQUIRES(mutex_);
  void make_room() REQUIRES(mutex_);
  TokenAnswer finish(uint64_t number, const std::string& hash, const Result<std::string>& review);

  const Setup setup_;
  const std::string path_, authority_;
  Mutex mutex_;
  std::map<std::string, Known> known_ GUARDED_BY(mutex_);    // by hash of the token
  std::map<uint64_t, Review> under_way_ GUARDED_BY(mutex_);  // by number, so the oldest comes first
  uint64_t last_review_ GUARDED_BY(mutex_) = 0;
  RateLimiter reports_ GUARDED_BY(mutex_);
  std::unique_ptr<http::Client> client_ GUARDED_BY(mutex_);
};

}  // namespace shoal::api
