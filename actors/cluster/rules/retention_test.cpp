#include "actors/cluster/rules/retention.hpp"

#include <gtest/gtest.h>

#include "storage/store/store.hpp"

namespace shoal::cluster {
namespace {

using namespace std::chrono_literals;

constexpr MonoTime start{1h};
constexpr size_t no_limit = SIZE_MAX;

TEST(RevisionAge, a_change_never_counts_as_old_too_early) {
  RevisionAge age(160s);
  for (uint64_t second = 0; second <= 1000; ++second) {
    const auto now = start + std::chrono::seconds(second);
    age.note(now, {second + 1});  // one change a second
    const auto old = age.old(now).value;
    if (second < 160) {
      ASSERT_EQ(old, 0u) << "nothing is known about what was there before";
    } else {
      ASSERT_LE(old, second - 160 + 1) << "too early at " << second;
      ASSERT_GE(old + 10, second - 160 + 1) << "more than a sixteenth too late at " << second;
    }
  }
}

TEST(RevisionAge, revisions_age_without_new_changes) {
  RevisionAge age(60s);
  age.note(start, {7});
  EXPECT_EQ(age.old(start + 59s), Revision{});
  EXPECT_EQ(age.old(start + 60s), Revision{7});
}

// A store with one object for each of `keys`, each in its own revision.
struct Retained {
  store::Store store;
  uint64_t sequence = 0;
  void apply(log::Transaction transaction) {
    transaction.origin = {"t", 1};
    transaction.sequence = {++sequence};
    if (sequence == 1) transaction.records.push_back(log::record::OriginOpen{"t", 1});
    const std::vector<Bytes> encoded{*log::encode(transaction)};
    const auto entry = *log::encode_entry(ClusterEpoch{1}, {}, encoded);
    const auto applied = store.apply(store.applied().next(), Term{1}, entry);
    ASSERT_TRUE(applied.outcomes.at(0).outcome.committed());
  }
  explicit Retained(const std::vector<std::string>& keys) {
    for (const auto& key : keys) {
      log::Transaction transaction;
      log::Write write;
      write.key = write.uid = key;
      write.body = Bytes::copy("{}");
      transaction.writes.push_back(std::move(write));
      apply(std::move(transaction));
    }
  }
  std::vector<log::Record> decide(const RetentionCutoffs& cutoffs,
                                  size_t bytes_max = no_limit) const {
    return decide_removal(store.snapshot(), store.window(), cutoffs, bytes_max);
  }
  // Applies decisions until nothing is left to remove. Returns the number of rounds.
  int remove(const RetentionCutoffs& cutoffs) {
    int times = 0;
    for (auto records = decide(cutoffs); !records.empty(); records = decide(cutoffs), ++times) {
      log::Transaction transaction;
      transaction.records = std::move(records);
      apply(std::move(transaction));
    }
    return times;
  }
};

TEST(Retention, nothing_is_proposed_while_nothing_is_old) {
  const Retained held({"/events/a/1", "/pods/a/1"});
  EXPECT_TRUE(held.decide({}).empty());
}

TEST(Retention, old_history_is_removed_and_objects_are_kept) {
  Retained held({"/pods/a/1", "/pods/a/2", "/pods/a/3"});
  EXPECT_EQ(held.remove({{2}, {}}), 1);
  EXPECT_EQ(held.store.window().horizon(), Revision{2});
  EXPECT_EQ(held.store.window().count(), 1u);
  EXPECT_EQ(held.store.snapshot().count(""), 3u);
}

TEST(Retention, oversized_history_is_removed_regardless_of_age) {
  const Retained held({"/pods/a/1", "/pods/a/2", "/pods/a/3"});
  const auto records = held.decide({}, 0);
  ASSERT_EQ(records.size(), 1u);
  EXPECT_EQ(records[0], log::Record(log::record::Compaction{{3}}));
}

TEST(Retention, only_old_events_of_both_groups_are_removed) {
  Retained held({"/events/a/1", "/pods/a/1", "events.k8s.io/events/a/1", "/events/a/2"});
  EXPECT_EQ(held.remove({{}, {3}}), 1);
  const auto state = held.store.snapshot();
  EXPECT_FALSE(state.get("/events/a/1"));
  EXPECT_FALSE(state.get("events.k8s.io/events/a/1"));
  EXPECT_TRUE(state.get("/events/a/2")) << "it is younger";
  EXPECT_TRUE(state.get("/pods/a/1"));
}

TEST(Retention, many_old_events_are_removed_in_bounded_steps) {
  std::vector<std::string> keys;
  for (int i = 0; i < 2500; ++i) keys.push_back("/events/a/" + std::to_string(i));
  Retained held(keys);
  EXPECT_EQ(held.remove({{}, {2500}}), 3);
  EXPECT_EQ(held.store.snapshot().count("/events/"), 0u);
}

}  // namespace
}  // namespace shoal::cluster
