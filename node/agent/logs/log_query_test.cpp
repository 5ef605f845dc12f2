#include "node/agent/logs/log_query.hpp"

#include <gtest/gtest.h>

namespace shoal::agent {
namespace {

constexpr WallTime now{1'800'000'000s};

std::optional<WallTime> since(const api::Query& query) {
  auto options = log_options(query, now);
  EXPECT_TRUE(options.ok()) << options.status().message();
  return options->since;
}

TEST(LogQuery, starts_at_the_requested_position) {
  EXPECT_EQ(since({}), std::nullopt);
  EXPECT_EQ(since({{"sinceSeconds", "60"}}), now - 60s);
  EXPECT_EQ(since({{"sinceTime", "2027-01-15T09:00:00+01:00"}}), now);
}

TEST(LogQuery, refuses_invalid_parameters) {
  auto refusal = [](const api::Query& query) { return log_options(query, now).status(); };
  EXPECT_EQ(refusal({{"sinceTime", "yesterday"}}).code(), Code::bad_request);
}

TEST(LogQuery, is_checked_before_the_log_is_read) {
  core::Pod pod;
  pod.metadata.name = "web";
  pod.spec.containers.emplace_back().name = "app";
  pod.spec.initContainers.emplace_back().name = "setup";
  const auto fault = [&](const api::Query& query) { return check_log_query(pod, query).message(); };
  EXPECT_EQ(fault({{"tailLines", "0"}, {"container", "setup"}}), "");
  EXPECT_EQ(fault({{"container", "db"}}), "container db is not valid for pod web");
  EXPECT_EQ(
      fault({{"tailLines", "-1"}, {"limitBytes", "0"}}),
      "PodLogOptions \"web\" is invalid: [tailLines: Invalid value: -1: must be greater than or "
      "equal to 0, limitBytes: Invalid value: 0: must be greater than 0]");
}

}  // namespace
}  // namespace shoal::agent
