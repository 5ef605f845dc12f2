#include "node/ingress/config/pacing.hpp"

#include <gtest/gtest.h>

namespace shoal::haproxy {
namespace {

// No process ever ends.
class Pacing : public ::testing::Test {
 protected:
  std::optional<std::string> reload(const RouteChanges& changes) {
    pacer_.set_draining(draining_, now_);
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
  ASSERT_EQ(reload({{"a"}}), "");
  for (size_t i = 0; i < ReloadPacer::unpaced_max; ++i) ASSERT_EQ(reload({{"a"}}), "a");
  for (const auto pause : {1s, 2s, 4s}) {
    now_ += pause - 1ms;
    EXPECT_FALSE(reload({{"a"}, {"ab/web"}}));
    now_ += 1ms;
    EXPECT_EQ(reload({{"a"}}), "a");
  }
  EXPECT_EQ(reload({{"a", "b"}}), "b");
  EXPECT_EQ(reload({{"a", "b"}, {"a/web"}}), "a");
  pacer_.set_draining({}, now_);
  EXPECT_EQ(pacer_.payer({{"a"}}, now_), "a");
}

TEST_F(Pacing, leaves_room_for_others_beside_a_namespace_that_always_changes) {
  for (; now_ < MonoTime() + 3 * ReloadPacer::drain_min; now_ += 1s) {
    reload({{"a"}, {"a/web"}});
    ASSERT_TRUE(pacer_.payer({{"b"}}, now_));
  }
}

TEST_F(Pacing, keeps_a_reserve_for_the_first_closing_change_of_a_namespace) {
  for (int i = 0; i < 100; ++i) reload({{std::to_string(i)}});
  EXPECT_FALSE(reload({{"quiet"}}));
  EXPECT_EQ(reload({{"quiet"}, {"quiet/web"}}), "quiet");
  EXPECT_FALSE(reload({{"quiet"}, {"quiet/web"}}));
}

TEST_F(Pacing, lets_no_group_of_namespaces_end_a_young_process_or_block_changes) {
  std::vector<MonoTime> reloads;
  for (int i = 0; now_ < MonoTime() + 3 * ReloadPacer::drain_min; now_ += 1s, ++i) {
    const std::string name = std::to_string(i % 100);
    if (reload({{name}, {name + "/web"}}) || reload({})) reloads.push_back(now_);
    ASSERT_LT(now_ - reloads.back(), ReloadPacer::free_every);
  }
  ASSERT_GT(reloads.size(), 2 * ReloadPacer::draining_max);
  for (size_t i = ReloadPacer::draining_max; i < reloads.size(); ++i)
    ASSERT_GE(reloads[i] - reloads[i - ReloadPacer::draining_max], ReloadPacer::drain_min) << i;
}

}  // namespace
}  // namespace shoal::haproxy
