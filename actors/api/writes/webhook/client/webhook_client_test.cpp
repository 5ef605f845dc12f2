#include "actors/api/writes/webhook/client/webhook_client.hpp"

#include <gtest/gtest.h>

#include "actors/runtime/services/io_loop.hpp"

namespace shoal::webhook {
namespace {

TEST(WebhookClient, a_server_that_hangs_leaves_calls_for_others) {
  const auto view = [] { return objects::View({}, std::make_shared<objects::Cache>()); };
  const auto loop = std::make_shared<IoLoop>();  // it has no thread yet, so every call hangs
  std::map<std::string, size_t> refused;
  WebhookClient client(view, nullptr, loop);
  const auto ask = [&](const std::string& url) {
    // Without a valid CA, the calls end without any traffic when the loop runs.
    client.ask({.address = {url, "no CA"}, .timeout_s = 30}, [&, url](const Response& response) {
      refused[url] += response.status().code() == Code::too_many_requests;
    });
  };
  for (size_t i = 0; i < calls_max; ++i) ask("https://127.0.0.1:1");
  ask("https://127.0.0.1:2");
  EXPECT_EQ(refused["https://127.0.0.1:1"], calls_max / 2);
  EXPECT_EQ(refused["https://127.0.0.1:2"], 0u);
  loop->run_in_thread("test");
}

}  // namespace
}  // namespace shoal::webhook
