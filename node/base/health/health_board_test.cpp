#include "node/base/health/health_board.hpp"

#include <gtest/gtest.h>

namespace shoal::node {
namespace {

TEST(HealthBoard, a_part_is_ok_only_after_a_recent_success) {
  using enum cluster::CheckState;
  HealthBoard board;
  MonoTime now(1h);
  const auto state = [&] { return board.checks(now).at(0).state; };
  const auto report = [&](const Status& result) {
    board.report(cluster::Area::network, "routes", result, now);
    return state();
  };
  board.expect(cluster::Area::network, "routes", now);
  EXPECT_EQ(state(), pending);
  EXPECT_EQ(report({}), ok);
  now += check_age_max;
  EXPECT_EQ(state(), ok);
  now += 1s;
  EXPECT_EQ(state(), unknown);
  EXPECT_EQ(report({}), ok);
  EXPECT_EQ(report({Code::internal, "no"}), pending);
  now += failure_patience;
  EXPECT_EQ(report({Code::internal, std::string(9999, 'x')}), failed);
  EXPECT_EQ(board.checks(now)[0].message.size(), cluster::check_message_bytes_max);
}

}  // namespace
}  // namespace shoal::node
