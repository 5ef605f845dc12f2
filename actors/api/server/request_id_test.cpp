#include "actors/api/server/request_id.hpp"

#include <gtest/gtest.h>

#include <set>

#include "actors/api/server/testing.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::api {
namespace {

TEST(RequestId, is_unique) {
  RequestIds one(1), other(1'000'000);
  std::set<TraceId> seen;
  for (int i = 0; i < 1000; ++i) {
    EXPECT_TRUE(seen.insert(one.next()).second);
    EXPECT_TRUE(seen.insert(other.next()).second);
  }
  EXPECT_FALSE(seen.contains(TraceId{}));
}

TEST(RequestId, appears_in_the_response_and_in_the_report_of_a_failure) {
  Call call;
  call.method = "PUT";
  call.target.resource = true;
  call.target.path = "/api/v1/nodes/n1";
  call.trace = TraceId{0xab};
  std::vector<std::string> lines;
  const LogListener listener([&](std::string_view line) { lines.emplace_back(line); });
  for (const int status : {200, 404, 503}) {
    auto under = std::make_shared<testing::RecordingExchange>();
    with_request_id(call, under)->respond(http::Response{status, {}, {}});
    EXPECT_EQ(under->headers.find("audit-id"), "00000000000000ab");
  }
  EXPECT_EQ(lines, std::vector<std::string>{"level=warning event=request_failed method=PUT "
                                            "path=/api/v1/nodes/n1 status=503 "
                                            "request=00000000000000ab"});
}

}  // namespace
}  // namespace shoal::api
