#include "storage/store/store.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <map>

#include "storage/log/transaction.hpp"
#include "storage/store/testing.hpp"

namespace shoal::store {
namespace {

using testing::dump;
using testing::workload;

TEST(Store, an_old_snapshot_stays_as_it_was) {
  Store store;
  std::vector<std::pair<Snapshot, std::string>> kept;
  const auto show = [](const Snapshot& s) {
    std::string out;
    s.scan("", "", [&](const ObjectPtr& o) {
      out += testing::print(o) + "\n";
      return true;
    });
    s.by_index("node", "n1", [&](const ObjectPtr& o) {
      out += o->key + ",";
      return true;
    });
    return out + std::to_string(s.counter("c1"));
  };
  for (const auto& entry : workload(1, 200)) {
    (void)store.apply(store.applied().next(), Term{1}, entry);
    kept.push_back({store.snapshot(), show(store.snapshot())});
  }
  for (const auto& [snapshot, shown] : kept) ASSERT_EQ(show(snapshot), shown);
}

TEST(Store, a_transaction_of_a_leader_is_refused_in_the_entry_of_another_term) {
  Store store;
  (void)store.apply({1}, Term{3}, workload(1, 1).front());
  const auto commits = [&](Term decided, Term appended) {
    auto transaction = testing::proposal(store.applied().next().value);
    transaction.preconditions.push_back(log::in_term(decided));
    const auto applied =
        store.apply(store.applied().next(), appended, testing::entry_of({transaction}, 2));
    return applied.outcomes.at(0).outcome.committed();
  };
  EXPECT_TRUE(commits(Term{3}, Term{3}));
  EXPECT_FALSE(commits(Term{3}, Term{4}));
  EXPECT_TRUE(commits(Term{4}, Term{4}));
}

TEST(Store, counts_and_pages_by_prefix) {
  Store store;
  for (const auto& entry : workload(1, 50))
    (void)store.apply(store.applied().next(), Term{1}, entry);
  const auto s = store.snapshot();
  std::vector<std::string> all, paged;
  s.scan("/pods/a/p1", "", [&](const ObjectPtr& o) {
    all.push_back(o->key);
    return true;
  });
  ASSERT_GT(all.size(), 3u);
  EXPECT_EQ(s.count("/pods/a/p1"), all.size());
  EXPECT_EQ(s.count("/none/"), 0u);
  for (std::string after;; after = paged.back()) {
    const auto had = paged.size();
    s.scan("/pods/a/p1", after, [&](const ObjectPtr& o) {
      paged.push_back(o->key);
      return paged.size() < had + 2;
    });
    if (paged.size() == had) break;
  }
  EXPECT_EQ(paged, all);
}

TEST(Watch, resumes_anywhere_in_history_and_ends_at_ends_of_transactions) {
  Store store;
  for (const auto& entry : workload(2, 400))
    (void)store.apply(store.applied().next(), Term{1}, entry);
  const auto& window = store.window();
  ASSERT_GT(window.last().value, window.horizon().value + 50);
  if (window.horizon()) {
    EXPECT_EQ(window.changes_since(window.horizon().previous(), "").status().code(), Code::expired);
  }
  for (uint64_t from = window.horizon().value; from <= window.last().value; from += 7) {
    Revision at{from};
    uint64_t expected = from;
    while (at < window.last()) {
      const auto some = window.changes_since(at, "", 5);
      ASSERT_TRUE(some.ok());
      ASSERT_GT(some->through, at);
      for (const auto& change : some->changes) ASSERT_EQ(change.revision.value, ++expected);
      ASSERT_EQ(some->through.value, expected) << "no gap, nothing twice";
      ASSERT_TRUE(window.undo_since(some->through, "").ok()) << "never inside a transaction";
      at = some->through;
    }
  }
}

TEST(Watch, a_list_at_an_earlier_version_is_undone_from_history) {
  Store store;
  std::vector<std::pair<Revision, std::map<std::string, ObjectPtr>>> past;
  for (const auto& entry : workload(3, 60)) {
    (void)store.apply(store.applied().next(), Term{1}, entry);
    auto& [revision, objects] = past.emplace_back();
    const auto s = store.snapshot();
    revision = s.revision();
    s.scan("", "", [&](const ObjectPtr& o) {
      objects.emplace(o->key, o);
      return true;
    });
  }
  size_t compared = 0;
  for (const auto& [revision, objects] : past) {
    const auto undo = store.window().undo_since(revision, "");
    if (revision < store.window().horizon()) {
      EXPECT_EQ(undo.status().code(), Code::expired);
      continue;
    }
    ASSERT_TRUE(undo.ok());
    auto now = past.back().second;
    for (const auto& [key, was] : *undo) {
      if (was)
        now[key] = was;
      else
        now.erase(key);
    }
    EXPECT_EQ(now, objects);
    ++compared;
  }
  EXPECT_GT(compared, 3u);
}

TEST(Watch, the_leader_learns_up_to_which_revision_to_compact) {
  Store store;
  for (const auto& entry : workload(4, 30))
    (void)store.apply(store.applied().next(), Term{1}, entry);
  const auto& window = store.window();
  EXPECT_EQ(window.horizon_due(window.horizon(), SIZE_MAX), Revision{});
  const Revision old{(window.horizon().value + window.last().value) / 2};
  const auto by_age = window.horizon_due(old, SIZE_MAX);
  EXPECT_GT(by_age, window.horizon());
  EXPECT_LE(by_age, old) << "never more than is old";
  EXPECT_TRUE(window.undo_since(by_age, "").ok()) << "the end of a transaction";
  const auto by_size = window.horizon_due({}, window.bytes() / 2);
  EXPECT_GT(by_size, window.horizon());
  EXPECT_LT(by_size, window.last());
  EXPECT_EQ(window.horizon_due({}, 0), window.last());
}

}  // namespace
}  // namespace shoal::store
