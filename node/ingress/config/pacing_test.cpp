#include "node/ingress/config/pacing.hpp"

#include <gtest/gtest.h>

namespace shoal::haproxy {
namespace {

// Each process has a connection that lasts as long as it may.
class Pacing : public ::testing::Test {
 protected:
  std::optional<std::string> reload(const RouteChanges& changes) {
    while (!draining_.empty() && now_ >= replaced_[*draining_.begin()] + ReloadPacer::drain_max)
      draining_.erase(draining_.begin());
    pacer_.set_draining(draining_, now_);
    const auto payer = pacer_.payer(changes, now_);
    if (!payer) return payer;
    draining_.insert(replaced_.size());
    replaced_.push_back(now_);
    pacer_.charge(*payer, draining_, now_);
    return payer;
  }

  ReloadPacer pacer_;
  std::set<uint64_t> draining_;
  std::vector<MonoTime> replaced_;  // by serial number
  MonoTime now_{};
};

TEST_F(Pacing, doubles_the_pause_of_a_namespace_but_not_of_its_closed_routes_or_of_others) {
  ASSERT_EQ(reload({{"a"}}), "a") << "this one is free";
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

TEST_F(Pacing, lets_a_namespace_that_always_changes_neither_end_connections_nor_delay_others) {
  for (int i = 1; now_ < MonoTime() + 3 * ReloadPacer::drain_max; now_ += 20s, ++i) {
    reload({{"a"}, {"a/web"}});
    // Another namespace makes eight changes in a row every half day.
    for (int change = 0; i % 2160 == 0 && change < 8; ++change) ASSERT_TRUE(reload({{"a", "b"}}));
    ASSERT_LE(draining_.size(), ReloadPacer::draining_max) << i;
    ASSERT_LE(now_ - replaced_.back(), ReloadPacer::slow_every) << i;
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
