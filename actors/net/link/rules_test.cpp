// Tests the pure parts: decoding of Hello messages, and the detection of suspicious silence.

#include <gtest/gtest.h>

#include "actors/net/link/hello.hpp"
#include "actors/net/link/link_faults.hpp"
#include "actors/net/link/peer_limits.hpp"
#include "actors/net/link/suspicion.hpp"
#include "schema/base/random.hpp"
#include "schema/base/text.hpp"

namespace shoal::link {
namespace {

TEST(ReadBudget, allows_a_burst_and_then_the_rates) {
  const PeerLimits limits{.bytes_per_second = 1'000'000, .messages_per_second = 1000};
  // The sender never stops. Returns the number of messages that are read within ten seconds.
  const auto flood = [&](size_t bytes) {
    ReadBudget budget;
    int read = 0;
    for (MonoTime now(1h); now < MonoTime(1h + 10s); ++read)
      now += budget.spend(limits, bytes, now);
    return read;
  };
  EXPECT_NEAR(flood(0), 12'000, 20);
  EXPECT_NEAR(flood(99'000), 120, 1);
  ReadBudget budget;
  for (MonoTime now(1h); now < MonoTime(1h + 10s); now += 2ms)
    ASSERT_EQ(budget.spend(limits, 1000, now), Duration());
}

Hello hello() {
  Hello h;
  h.cluster = "c1";
  h.name = "n1";
  h.purpose = Purpose::join;
  h.token = Bytes::copy("token");
  return h;
}

TEST(LinkFault, holds_a_message_for_its_delay_or_while_the_link_is_down) {
  const auto release = [](Duration delay, Duration period, Duration arrived, Duration now) {
    const link::LinkFault fault{MonoTime(1s), MonoTime(10s), true, true, delay, period};
    return fault.release_time(link::Direction::incoming, MonoTime(arrived), MonoTime(now))
        .time_since_epoch();
  };
  EXPECT_EQ(release(0s, 0s, 2s, 3s), 10s);
  EXPECT_EQ(release(2s, 0s, 2s, 3s), 4s);
  EXPECT_EQ(release(2s, 0s, 9s, 9s), 10s) << "nothing is held beyond the end";
  EXPECT_EQ(release(0s, 4s, 6s, 6s), 7s);
  EXPECT_LE(release(0s, 4s, 6s, 8s), 8s);
}

TEST(Hello, survives_a_round_trip) {
  auto back = decode_hello(encode(hello()));
  ASSERT_TRUE(back.ok());
  EXPECT_EQ(back->cluster, "c1");
  EXPECT_EQ(back->name, "n1");
  EXPECT_EQ(back->purpose, Purpose::join);
  EXPECT_EQ(back->token.view(), "token");
  auto answer = decode_answer(encode(Answer(Refusal{RefusalReason::key, "no"})));
  ASSERT_TRUE(answer.ok());
  EXPECT_EQ(std::get<Refusal>(*answer).reason, RefusalReason::key);
}

// A node must be able to tell every other version why it refuses it.
TEST(Hello, keeps_its_layout) {
  Hello h = hello();
  h.token = Bytes::copy("t");
  EXPECT_EQ(to_hex(encode(h)),
            "000000000800000000000000010003000100020000000000090000001a000000090000001a000000"
            "090000000a00000063310000000000006e310000000000007400000000000000");
}

TEST(Hello, any_bytes_are_read_or_refused) {
  Random random(7);
  std::string good = encode(hello());
  for (int i = 0; i < 20'000; ++i) {
    std::string bytes = good.substr(0, random.below(good.size() + 1));
    for (uint64_t n = random.below(8); n > 0 && !bytes.empty(); --n) {
      bytes[random.below(bytes.size())] = static_cast<char>(random.next());
    }
    (void)decode_hello(bytes);
    (void)decode_answer(bytes);
  }
}

TEST(Hello, names_and_tokens_are_bounded) {
  Hello h = hello();
  for (std::string* name : {&h.name, &h.cluster}) {
    *name = std::string(name_max + 1, 'x');
    EXPECT_EQ(decode_hello(encode(h)).status().code(), Code::too_large);
    name->pop_back();
    EXPECT_TRUE(decode_hello(encode(h)).ok());
  }
  h.token = Bytes::copy(std::string(join_token_max, 't'));
  EXPECT_TRUE(decode_hello(encode(h)).ok());
  h.token = Bytes::copy(std::string(join_token_max + 1, 't'));
  EXPECT_EQ(decode_hello(encode(h)).status().code(), Code::too_large);
}

TEST(Hello, is_checked_for_version_then_cluster_then_key) {
  Hello h = hello();
  h.purpose = Purpose::control;
  EXPECT_FALSE(judge(h, "c1", "n1"));
  EXPECT_EQ(judge(h, "c1", "")->reason, RefusalReason::key);
  EXPECT_EQ(judge(h, "c1", "n2")->reason, RefusalReason::key);
  EXPECT_EQ(judge(h, "c2", "n1")->reason, RefusalReason::cluster);
  h.protocol = protocol_version + 1;
  EXPECT_EQ(judge(h, "c2", "n1")->reason, RefusalReason::version);
  h = hello();
  EXPECT_FALSE(judge(h, "c2", "")) << "a stranger who joins is judged by its token";
}

TEST(Suspicion, steady_heartbeats_keep_the_threshold_at_the_floor) {
  MonoTime now{1s};
  Suspicion suspicion({}, now);
  for (int i = 0; i < 100; ++i) suspicion.heard(now += 100ms, true);
  EXPECT_EQ(suspicion.threshold(), 300ms);
  EXPECT_FALSE(suspicion.suspected(now + 300ms));
  EXPECT_TRUE(suspicion.suspected(now + 301ms));
}

TEST(Suspicion, irregular_heartbeats_increase_the_threshold_up_to_the_ceiling) {
  MonoTime now{1s};
  Suspicion suspicion({}, now);
  for (int i = 0; i < 200; ++i) suspicion.heard(now += (i % 2 ? 10ms : 210ms), true);
  EXPECT_GT(suspicion.threshold(), 400ms);
  for (int i = 0; i < 200; ++i) suspicion.heard(now += (i % 2 ? 10ms : 4s), true);
  EXPECT_EQ(suspicion.threshold(), 2s);
  for (int i = 0; i < 200; ++i) suspicion.heard(now += 100ms, true);
  EXPECT_EQ(suspicion.threshold(), 300ms) << "and lose it again";
}

TEST(Suspicion, other_messages_count_as_heartbeats) {
  MonoTime now{1s};
  Suspicion suspicion({}, now);
  for (int i = 0; i < 200; ++i) suspicion.heard(now += (i % 2 ? 10ms : 390ms), false);
  EXPECT_EQ(suspicion.silence(now + 1s), 1s);
  EXPECT_EQ(suspicion.threshold(), 400ms) << "the second of each pair is not measured";
}

}  // namespace
}  // namespace shoal::link
