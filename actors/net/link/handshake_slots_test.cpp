#include "actors/net/link/handshake_slots.hpp"

#include <gtest/gtest.h>

namespace shoal::link {
namespace {

TEST(HandshakeSlots, the_source_with_the_most_connections_loses_its_oldest) {
  const Handshake open[] = {{"a", true, 4s}, {"b", false, 1ms}, {"b", false, 2ms}};
  EXPECT_EQ(choose_displaced(open, "c"), 2u);
}

TEST(HandshakeSlots, a_source_cannot_displace_a_source_with_fewer_connections) {
  const Handshake open[] = {{"a", true, 4s}, {"b", false, 1ms}, {"b", false, 2ms}};
  EXPECT_EQ(choose_displaced(open, "b"), std::nullopt);
}

TEST(HandshakeSlots, silent_and_stalled_connections_make_room_for_their_own_source) {
  const Handshake silent[] = {{"a", false, 9ms}, {"a", true, 1ms}};
  EXPECT_EQ(choose_displaced(silent, "a"), 1u);
  const Handshake stalled[] = {{"a", false, handshake_grace}, {"a", false, 1ms}};
  EXPECT_EQ(choose_displaced(stalled, "a"), 0u);
}

TEST(HandshakeSlots, many_nodes_that_connect_at_once_do_not_displace_each_other) {
  const Handshake open[] = {{"a", false, 9ms}, {"b", false, 1ms}};
  EXPECT_EQ(choose_displaced(open, "c"), std::nullopt);
}

TEST(HandshakeRates, neither_a_member_nor_many_strangers_use_up_the_rate_of_a_member) {
  HandshakeRates rates;
  const MonoTime now(1min);
  size_t of_member = 0, of_strangers = 0;
  for (int i = 0; i < 1000; ++i) {
    of_member += rates.take("worker", true, now);
    of_strangers += rates.take("pod-" + std::to_string(i), false, now);
  }
  EXPECT_EQ(of_member, handshakes_of_source_max);
  EXPECT_EQ(of_strangers, handshakes_of_strangers_max);
  EXPECT_TRUE(rates.take("replica", true, now));
  EXPECT_TRUE(rates.take("worker", true, now + 1s) && rates.take("pod-0", false, now + 1s));
}

TEST(HandshakeRates, a_source_regains_its_rate_gradually) {
  HandshakeRates rates;
  const auto allowed_at = [&](Duration time) {
    size_t count = 0;
    for (int i = 0; i < 1000; ++i) count += rates.take("worker", true, MonoTime(time));
    return count;
  };
  EXPECT_EQ(allowed_at(0ms), handshakes_of_source_max);
  EXPECT_EQ(allowed_at(500ms), handshakes_of_source_max / 2);
  EXPECT_EQ(allowed_at(1000ms), handshakes_of_source_max / 2);
}

TEST(HandshakeRates, a_few_busy_strangers_do_not_block_a_join) {
  HandshakeRates rates;
  const MonoTime now(1min);
  for (int i = 0; i < 1000; ++i) rates.take("pod-" + std::to_string(i % 20), false, now);
  EXPECT_TRUE(rates.take("new machine", false, now));
}

}  // namespace
}  // namespace shoal::link
