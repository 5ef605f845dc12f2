#include "node/ingress/config/pacing.hpp"

#include <gtest/gtest.h>

namespace shoal::haproxy {
namespace {

// Each process has a connection that lasts as long as it may.
class Pacing : public ::testing::Test {
 protected:
  std::optional<std::string> reload(const std::set<std::string>& names) {
    while (!draining_.empty() && now_ >= replaced_[*draining_.begin()] + ReloadPacer::drain_max)
      draining_.erase(draining_.begin());
    pacer_.set_draining(draining_);
    const auto payer = pacer_.payer(names, now_);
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

TEST_F(Pacing, charges_the_busiest_namespace_and_only_for_processes_that_drain) {
  for (size_t i = 0; i < ReloadPacer::young_max / 2 - 1; ++i) ASSERT_EQ(reload({"b"}), "b");
  EXPECT_EQ(reload({"", "a", "b"}), "b");
  EXPECT_FALSE(reload({"b"}));
  EXPECT_EQ(reload({"", "a", "b"}), "a");
  pacer_.set_draining({});
  EXPECT_EQ(pacer_.payer({"b"}, now_), "b");
  EXPECT_FALSE(pacer_.payer({}, now_));
}

TEST_F(Pacing, gives_a_namespace_its_quota_whatever_others_do) {
  size_t made = 0;
  MonoTime since = now_;
  // Each change of "a" follows a reload of the others, which is the worst time.
  for (int i = 0; made < ReloadPacer::quota; now_ += 1s, ++i) {
    ASSERT_LE(now_ - since, ReloadPacer::wait_max) << made;
    if (reload({"a"})) ++made, since = now_;
    for (int other = 0; other < 20 && since == now_; ++other) reload({std::to_string(i + other)});
  }
  now_ = since + ReloadPacer::slow_every - 1s;
  EXPECT_FALSE(reload({"a"}));
  now_ += 1s;
  EXPECT_EQ(reload({"a"}), "a");
}

TEST_F(Pacing, leaves_room_for_others_beside_a_namespace_that_always_changes) {
  for (; now_ < MonoTime() + 3 * ReloadPacer::drain_min; now_ += 1s) {
    reload({"a"});
    ASSERT_TRUE(pacer_.payer({"b"}, now_));
  }
}

TEST_F(Pacing, lets_a_namespace_that_always_changes_neither_end_connections_nor_delay_others) {
  for (int i = 1; now_ < MonoTime() + 3 * ReloadPacer::drain_max; now_ += 20s, ++i) {
    reload({"a"});
    // Another namespace makes eight changes in a row every half day.
    for (int change = 0; i % 2160 == 0 && change < 8; ++change) ASSERT_TRUE(reload({"a", "b"}));
    ASSERT_LE(draining_.size(), ReloadPacer::draining_max) << i;
    ASSERT_LE(now_ - replaced_.back(), ReloadPacer::slow_every) << i;
  }
}

TEST_F(Pacing, lets_a_namespace_end_no_connection_through_changes_that_cannot_be_traced) {
  for (; now_ < MonoTime() + 3 * ReloadPacer::drain_max; now_ += 20s) {
    reload({unknown_payer});
    // The namespace saves its own quota until the second day.
    if (now_ > MonoTime() + ReloadPacer::drain_max) reload({"a"});
    ASSERT_LE(draining_.size(), ReloadPacer::draining_max * 7 / 8);
    ASSERT_LE(now_ - replaced_.back(), ReloadPacer::slow_every);
    ASSERT_EQ(pacer_.payer({unknown_payer, "b"}, now_), "b");
  }
}

TEST_F(Pacing, lets_no_group_of_namespaces_end_a_young_process_or_block_changes) {
  std::vector<MonoTime> reloads;
  for (int i = 0; now_ < MonoTime() + 4 * ReloadPacer::drain_min; now_ += 1s, ++i) {
    const std::string name = std::to_string(i % 100);
    if (reload({name}) || reload({""})) reloads.push_back(now_);
    ASSERT_LT(now_ - reloads.back(), ReloadPacer::wait_max);
  }
  ASSERT_GT(reloads.size(), 2 * ReloadPacer::draining_max);
  for (size_t i = ReloadPacer::draining_max; i < reloads.size(); ++i)
    ASSERT_GE(reloads[i] - reloads[i - ReloadPacer::draining_max], ReloadPacer::drain_min) << i;
}

}  // namespace
}  // namespace shoal::haproxy
