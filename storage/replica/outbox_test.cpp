// Tests that each transaction gets exactly one answer, and that none is sent that could first be
// refused and later be committed.

#include "storage/replica/outbox.hpp"

#include <gtest/gtest.h>

#include <optional>

namespace shoal::replica {
namespace {

constexpr MonoTime now{};
constexpr OriginSequence opening{1};

// Must outlive the outbox, which answers its open requests when it is destroyed.
struct Asked {
  std::optional<Result<store::Outcome>> answer;
  Reply<store::Outcome> reply() {
    return Reply<store::Outcome>([this](Result<store::Outcome> result) { answer = result; });
  }
};

store::Outcome refused(store::Refusal refusal, uint64_t have) {
  store::Outcome outcome;
  outcome.refusal = refusal;
  outcome.have = have;
  return outcome;
}

log::Transaction put(const std::string& key) {
  log::Transaction transaction;
  transaction.writes.push_back({.key = key, .uid = "u", .body = Bytes::copy("v")});
  return transaction;
}

TEST(Outbox, repeats_only_the_newest_transactions_until_an_answer_shows_a_loss) {
  Outbox outbox({"node/n1", 7});
  outbox.outcome(opening, {});
  for (int i = 0; i < 300; ++i) ASSERT_TRUE(outbox.add(put("/a"), now + 10s, {}).ok());
  EXPECT_EQ(outbox.overdue(now + 1s, now + 1s).size(), 8u);
  outbox.outcome({2}, {});
  EXPECT_EQ(outbox.overdue(now + 1s, now + 2s).size(), 8u) << "slow, but in order";
  outbox.outcome(outbox.newest(), {});
  EXPECT_EQ(outbox.overdue(now + 2s, now + 3s).size(), 256u);
  EXPECT_EQ(outbox.overdue(now + 2s, now + 3s).size(), 42u);
}

TEST(Outbox, only_the_opening_is_sent_before_the_origin_is_open) {
  Asked asked;
  Outbox outbox({"node/n1", 7});
  ASSERT_TRUE(outbox.add(put("/a"), now + 10s, asked.reply()).ok());
  EXPECT_FALSE(outbox.open());
  EXPECT_EQ(outbox.waiting().size(), 1u);
  EXPECT_EQ(outbox.overdue(now + 1s, now + 1s).size(), 1u);
  EXPECT_TRUE(outbox.outcome(opening, {}));
  EXPECT_TRUE(outbox.open());
  auto waiting = outbox.waiting();
  ASSERT_EQ(waiting.size(), 1u);
  EXPECT_EQ(log::decode_transaction(waiting[0])->writes[0].key, "/a");
}

TEST(Outbox, opening_an_outdated_instance_is_retried_with_a_higher_one) {
  Asked asked;
  Outbox outbox({"node/n1", 7});  // the wall clock went back, and instance 100 is open
  ASSERT_TRUE(outbox.add(put("/a"), now + 10s, asked.reply()).ok());
  EXPECT_TRUE(outbox.outcome(opening, refused(store::Refusal::origin, 100)));
  EXPECT_EQ(outbox.origin().instance, 101u);
  EXPECT_FALSE(asked.answer);
  EXPECT_TRUE(outbox.outcome(opening, {}));
  EXPECT_EQ(log::decode_transaction(outbox.waiting().at(0))->origin.instance, 101u);
}

TEST(Outbox, a_copy_from_a_snapshot_of_the_memory_does_not_take_the_outcome_of_a_lost_write) {
  Outbox lost({"node/n1", 7});
  store::Store store;
  uint64_t index = 0;
  const auto apply = [&](const Bytes& transaction) {
    const auto entry = log::encode_entry(ClusterEpoch{1}, WallTime{}, std::vector{transaction});
    return store.apply(LogIndex{++index}, Term{1}, *entry).outcomes.at(0);
  };
  lost.outcome(opening, apply(lost.waiting().at(0)).outcome);
  Outbox restored = lost;
  const auto own = apply(*lost.add(put("/a"), now + 10s, {}));
  EXPECT_FALSE(lost.outcome(own.sequence, own.outcome));

  Asked asked;
  const auto other = apply(*restored.add(put("/b"), now + 10s, asked.reply()));
  ASSERT_TRUE(other.repeated);
  EXPECT_TRUE(restored.outcome(other.sequence, other.outcome));
  EXPECT_EQ(asked.answer.value().status().code(), Code::timeout);
  EXPECT_EQ(restored.origin().instance, 8u);
}

// A transaction that was sent may have been committed. With a new number, it could be committed
// twice.
TEST(Outbox, transactions_that_were_sent_are_not_repeated_after_others_closed_the_origin) {
  Outbox outbox({"node/n1", 7});
  outbox.outcome(opening, {});
  Asked first, second;
  ASSERT_TRUE(outbox.add(put("/a"), now + 10s, first.reply()).ok());
  ASSERT_TRUE(outbox.add(put("/b"), now + 10s, second.reply()).ok());
  EXPECT_TRUE(outbox.outcome({2}, refused(store::Refusal::origin, 8)));
  for (const auto* asked : {&first, &second}) {
    ASSERT_TRUE(asked->answer);
    EXPECT_EQ(asked->answer->status().code(), Code::timeout);
  }
  EXPECT_EQ(outbox.origin().instance, 9u);
  EXPECT_EQ(outbox.waiting().size(), 1u) << "only the opening of the next instance";
  ASSERT_TRUE(outbox.add(put("/c"), now + 10s, {}).ok());
  EXPECT_TRUE(outbox.outcome(opening, {}));
  EXPECT_EQ(outbox.waiting().size(), 1u);
}

TEST(Outbox, a_proposal_is_answered_once) {
  Asked asked;
  Outbox outbox({"node/n1", 7});
  outbox.outcome(opening, {});
  ASSERT_TRUE(outbox.add(put("/a"), now + 10s, asked.reply()).ok());
  outbox.outcome({2}, refused(store::Refusal::absent, 5));
  ASSERT_TRUE(asked.answer && asked.answer->ok());
  asked.answer.reset();
  outbox.outcome({2}, {});
  outbox.expire(now + 20s);
  EXPECT_FALSE(asked.answer);
  EXPECT_EQ(outbox.size(), 0u);
}

TEST(Outbox, without_an_outcome_the_answer_at_the_deadline_is_unknown) {
  Asked asked;
  Outbox outbox({"node/n1", 7});
  ASSERT_TRUE(outbox.add(put("/a"), now + 10s, asked.reply()).ok());
  outbox.expire(now + 9s);
  EXPECT_FALSE(asked.answer);
  outbox.expire(now + 10s);
  ASSERT_TRUE(asked.answer);
  EXPECT_EQ(asked.answer->status().code(), Code::timeout);
}

// The limit counts from the oldest transaction without an outcome, so that its outcome is always
// within the store's window.
TEST(Outbox, a_proposal_that_waits_long_holds_back_those_too_far_ahead_of_it) {
  Outbox outbox({"node/n1", 7});
  outbox.outcome(opening, {});
  ASSERT_TRUE(outbox.add(put("/oldest"), MonoTime::max(), {}).ok());
  for (uint64_t i = 1; i < proposals_in_flight_max; ++i) {
    ASSERT_TRUE(outbox.add(put("/a"), MonoTime::max(), {}).ok());
    outbox.outcome({2 + i}, {});
  }
  EXPECT_EQ(outbox.add(put("/a"), MonoTime::max(), {}).status().code(), Code::too_many_requests);
  outbox.outcome({2}, {});
  EXPECT_TRUE(outbox.add(put("/a"), MonoTime::max(), {}).ok());
}

}  // namespace
}  // namespace shoal::replica
