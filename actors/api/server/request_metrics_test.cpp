#include "actors/api/server/request_metrics.hpp"

#include <gtest/gtest.h>

#include "actors/api/server/testing.hpp"

namespace shoal::api {
namespace {

// The outbox keeps the exchange of a write without an outcome until after the API server is gone.
TEST(RequestMetrics, an_exchange_that_outlives_them_is_still_counted) {
  metrics::Registry registry;
  auto request_metrics = std::make_unique<RequestMetrics>(registry, system_clock());
  Call call;
  call.method = "POST";
  call.target.verb = Verb::create;
  auto exchange = request_metrics->measured(call, std::make_shared<testing::RecordingExchange>());
  request_metrics.reset();
  exchange.reset();  // nobody answered
  const auto page = registry.render();
  EXPECT_NE(page.find(R"(apiserver_request_total{verb="POST")"), page.npos) << page;
  EXPECT_NE(page.find(R"(code="500"} 1)"), page.npos) << page;
  EXPECT_NE(page.find(R"(inflight_requests{request_kind="mutating"} 0)"), page.npos) << page;
}

}  // namespace
}  // namespace shoal::api
