#pragma once
// TokenWebhook authenticates tokens by sending TokenReviews to a server, and caches the results.
// Thread safe.

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "actors/api/access/auth/external_tokens.hpp"
#include "actors/api/external_tokens/webhook_config.hpp"
#include "actors/net/http/shared_limit.hpp"
#include "schema/base/rate_limiter.hpp"
#include "schema/base/time.hpp"

namespace shoal {
class IoLoop;
}
namespace shoal::http {
class Client;
}

namespace shoal::api {

inline constexpr size_t reviews_kept_max = 4096;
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
  TokenWebhook(Setup setup, std::string path, std::string authority,
               std::unique_ptr<http::Client> client);
  const TokenAnswer* find(const std::string& hash) const;
  TokenAnswer finish(const std::string& hash, const Result<std::string>& review);

  const Setup setup_;
  const std::string path_, authority_;
  std::mutex mutex_;
  std::map<std::string, Known> known_;  // by hash of the token
  // Concurrent reviews, counted by client. Anybody can make up tokens, so tokens that were valid
  // before have a separate limit.
  http::SharedLimit first_reviews_{reviews_under_way_max}, renewals_{reviews_under_way_max};
  RateLimiter reports_;
  std::unique_ptr<http::Client> client_;
};

}  // namespace shoal::api
