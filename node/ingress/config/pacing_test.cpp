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

TEST_F(Pacing, lets_a_namespace_without_a_share_reload_once_a_minute) {
  for (int i = 0; i < 1000; ++i) {
    reload({});
    reload({{"a"}, {"a/web"}});
  }
  EXPECT_EQ(draining_.size(), ReloadPacer::crowded);
  EXPECT_EQ(reload({{"b"}}), "b");
  now_ += 59s;
  EXPECT_FALSE(reload({{"a"}, {"a/web"}}) || reload({}));
  now_ += 1s;
  EXPECT_EQ(reload({{"a"}}), "a");
  EXPECT_EQ(reload({}), "");
  EXPECT_FALSE(reload({{"a"}, {"a/web"}}) || reload({}));
}

}  // namespace
}  // namespace shoal::haproxy
