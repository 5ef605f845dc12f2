#include "actors/api/external_tokens/token_webhook.hpp"

#include <gtest/gtest.h>

#include <future>

#include "actors/net/http/testing/test_server.hpp"
#include "actors/runtime/services/io_loop.hpp"
#include "actors/runtime/supervision/system.hpp"

namespace shoal::api {
namespace {

void accept_the_token_of_ann(http::Request&& request, std::shared_ptr<http::Exchange> exchange) {
  const bool valid = request.body.view().find(R"("token":"of ann")") != std::string_view::npos;
  const char* review = R"({"status":{"authenticated":true,"user":{"username":"ann"}}})";
  exchange->respond({200, {}, Bytes::copy(valid ? review : "{}")});
}

class TokenReviews : public ::testing::Test {
 protected:
  TokenReviews() {
    loop_->run_in_thread("reviews");
    const std::string url = "https://127.0.0.1:" + std::to_string(test_.server->port());
    webhook_ = TokenWebhook::create(
                   {.server = {.url = url, .insecure = true}, .clock = &clock_, .loop = loop_})
                   .value();
  }
  ~TokenReviews() override {
    webhook_->close();
    loop_->stop();
  }

  std::future<TokenAnswer> review(const std::string& token, const std::string& client) {
    const auto promise = std::make_shared<std::promise<TokenAnswer>>();
    webhook_->check(token, client, [promise](TokenAnswer answer) { promise->set_value(answer); });
    return promise->get_future();
  }

  ManualClock clock_;
  const http::TestServer test_{accept_the_token_of_ann};
  const std::shared_ptr<IoLoop> loop_ = std::make_shared<IoLoop>();
  std::unique_ptr<TokenWebhook> webhook_;
};

TEST_F(TokenReviews, of_made_up_tokens_do_not_lock_out_a_valid_token) {
  test_.server->stop({});  // so that all reviews end quickly
  std::promise<void> resume;
  loop_->post([paused = resume.get_future().share()] { paused.wait(); });
  std::vector<std::future<TokenAnswer>> valid, made_up;
  valid.push_back(review("of ann", "early"));
  for (size_t i = 0; i < reviews_under_way_max; ++i)
    made_up.push_back(review("made up", std::to_string(i % 100)));
  valid.push_back(review("of ann", "late"));
  valid.push_back(review("of ann", "7"));
  resume.set_value();
  for (auto& each : valid) EXPECT_EQ(each.get().error, "");
  size_t refused = 0;
  for (auto& each : made_up) {
    const TokenAnswer answer = each.get();
    Credentials credentials;
    credentials.authorization = "Bearer new";
    const auto who = authenticate(credentials, [&](std::string_view) { return answer; });
    refused += who.status.code() == Code::too_many_requests;
  }
  EXPECT_EQ(refused, valid.size());
}

TEST_F(TokenReviews, of_made_up_tokens_do_not_displace_the_answer_for_a_valid_one) {
  ASSERT_TRUE(review("of ann", "a").get().caller);
  for (size_t i = 0; i < reviews_kept_max; ++i)
    ASSERT_FALSE(review(std::to_string(i), "a").get().caller);
  test_.server->stop({});
  EXPECT_TRUE(review("of ann", "a").get().caller);
}

}  // namespace
}  // namespace shoal::api
