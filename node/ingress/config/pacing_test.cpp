#include "node/ingress/config/pacing.hpp"

#include <gtest/gtest.h>

namespace shoal::haproxy {
namespace {

// No process ever ends.
class Pacing : public ::testing::Test {
 protected:
  std::optional<std::string> reload(const RouteChanges& changes) {
    const auto payer = pacer_.payer(changes, now_);
    if (!payer) return payer;
    draining_.insert(draining_.size());
    pacer_.charge(*payer, draining_, now_);
    return payer;
  }

  ReloadPacer pacer_;
  std::set<uint64_t> draining_;
  MonoTime now_{};
};

TEST_F(Pacing, doubles_the_pause_of_a_namespace_but_not_of_its_closed_routes_or_of_others) {
  for (size_t i = 0; i < ReloadPacer::unpaced_max; ++i) ASSERT_EQ(reload({{"a"}}), "a");
  for (const auto pause : {1s, 2s, 4s}) {
    now_ += pause - 1ms;
    EXPECT_FALSE(reload({{"a"}, {"ab/web"}}));
    now_ += 1ms;
    EXPECT_EQ(reload({{"a"}}), "a");
  }
  EXPECT_EQ(reload({{"a", "b"}}), "b");
  EXPECT_EQ(reload({{"a", "b"}, {"a/web"}}), "a");
  pacer_.set_draining({});
  EXPECT_EQ(pacer_.payer({{"a"}}, now_), "a");
}

TEST_F(Pacing, lets_no_namespace_reach_the_limit_of_32_processes) {
  for (int i = 0; i < 1000; ++i, now_ += 100s) {
    reload({});
    reload({{"a"}, {"a/web"}});
  }
  EXPECT_EQ(draining_.size(), ReloadPacer::crowded);
  EXPECT_EQ(reload({{"b"}}), "b");
}

}  // namespace
}  // namespace shoal::haproxy
