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

TEST(TokenWebhook, made_up_tokens_do_not_lock_out_a_known_user) {
  const http::TestServer test(accept_the_token_of_ann);
  const auto loop = std::make_shared<IoLoop>();
  loop->run_in_thread("reviews");
  ManualClock clock;
  const std::string url = "https://127.0.0.1:" + std::to_string(test.server->port());
  const auto webhook =
      TokenWebhook::create(
          {.server = {.url = url, .insecure = true}, .clock = &clock, .loop = loop})
          .value();
  const auto review = [&](const std::string& token, const std::string& client = "a") {
    const auto valid = std::make_shared<std::promise<bool>>();
    webhook->check(token, client,
                   [valid](TokenAnswer answer) { valid->set_value(bool(answer.caller)); });
    return valid->get_future();
  };
  ASSERT_TRUE(review("of ann").get());
  clock.advance(std::chrono::minutes(3));  // the answer expires
  for (size_t i = 0; i < reviews_kept_max; ++i) ASSERT_FALSE(review(std::to_string(i)).get());

  test.server->stop({});
  std::promise<void> resume;
  loop->post([paused = resume.get_future().share()] { paused.wait(); });
  const auto is_under_way = [&](const std::string& token, const std::string& client) {
    return review(token, client).wait_for(std::chrono::seconds(0)) == std::future_status::timeout;
  };
  size_t taken = 0;
  while (is_under_way("made up", "a")) ++taken;
  EXPECT_EQ(taken, reviews_under_way_max / 2 + 1);
  EXPECT_TRUE(is_under_way("of a new user", "b"));
  while (is_under_way("made up", std::to_string(taken))) ++taken;
  EXPECT_EQ(taken + 1, reviews_under_way_max);
  EXPECT_TRUE(is_under_way("of ann", "a"));
  TokenAnswer refused;
  webhook->check("of a new user", "c", [&](TokenAnswer answer) { refused = answer; });
  Credentials credentials;
  credentials.authorization = "Bearer new";
  EXPECT_EQ(authenticate(credentials, [&](std::string_view) { return refused; }).status.code(),
            Code::too_many_requests);
  resume.set_value();
  webhook->close();
  loop->stop();
}

}  // namespace
}  // namespace shoal::api
