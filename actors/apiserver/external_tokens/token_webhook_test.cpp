#include "actors/apiserver/external_tokens/token_webhook.hpp"

#include <gtest/gtest.h>

#include <future>

#include "actors/net/testing/test_server.hpp"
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
  const auto review = [&](const std::string& token) {
    const auto valid = std::make_shared<std::promise<bool>>();
    webhook->check(token, [valid](TokenAnswer answer) { valid->set_value(bool(answer.caller)); });
    return valid->get_future();
  };
  ASSERT_TRUE(review("of ann").get());
  clock.advance(std::chrono::minutes(3));  // the answer expires
  for (size_t i = 0; i < reviews_kept_max; ++i) ASSERT_FALSE(review(std::to_string(i)).get());

  test.server->stop({});
  std::promise<void> resume;
  loop->post([paused = resume.get_future().share()] { paused.wait(); });
  const auto is_under_way = [&](const std::string& token) {
    return review(token).wait_for(std::chrono::seconds(0)) == std::future_status::timeout;
  };
  for (size_t i = 0; i < reviews_under_way_max; ++i) EXPECT_TRUE(is_under_way("made up"));
  EXPECT_FALSE(is_under_way("made up"));
  EXPECT_TRUE(is_under_way("of ann"));
  resume.set_value();
  webhook->close();
  loop->stop();
}

}  // namespace
}  // namespace shoal::api
