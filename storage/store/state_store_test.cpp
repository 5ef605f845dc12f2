#include "storage/store/state_store.hpp"
#include "storage/engine/forwarding_engine.hpp"

#include <gtest/gtest.h>

#include <filesystem>

#include "schema/base/metrics/metrics.hpp"
#include "storage/engine/measured/measured_engine.hpp"
#include "storage/engine/memory_engine.hpp"
#include "storage/engine/rocks/rocks_engine.hpp"
#include "storage/store/outcome_rows.hpp"
#include "storage/store/snapshot_chunk.hpp"
#include "storage/store/testing.hpp"

namespace shoal::store {
namespace {

using engine::Durability;
using engine::Fault;
using engine::MemoryDisk;
using testing::dump;
using testing::workload;

// Returns the text form of the store after each entry of a workload.
std::vector<std::string> prefixes(const std::vector<Bytes>& entries) {
  Store store;
  std::vector<std::string> out{dump(store)};
  for (const auto& entry : entries) {
    (void)store.apply(store.applied().next(), Term{1}, entry);
    out.push_back(dump(store));
  }
  return out;
}

std::string seen(Result<Content> content) {
  EXPECT_TRUE(content.ok()) << content.status().to_string();
  Store store;
  if (content.ok()) store.load(std::move(*content));
  return dump(store);
}

std::string reopened(StateStore& disk) {
  return seen(disk.load());
}

// Applies and writes entries until an error occurs; flushes after every `flush_every` entries.
void run(StateStore& disk, const std::vector<Bytes>& entries, size_t flush_every) {
  Store store;
  auto content = disk.load();
  if (!content.ok()) return;
  store.load(std::move(*content));
  while (store.applied().value < entries.size()) {
    const auto index = store.applied().next();
    if (!disk.write(store.apply(index, Term{1}, entries[index.value - 1])).ok()) return;
    if (index.value % flush_every == 0 && !disk.flush().ok()) return;
  }
}

TEST(StateStore, a_crash_after_any_entry_leaves_the_last_flushed_state) {
  const auto entries = workload(1, 40);
  const auto expected = prefixes(entries);
  for (size_t killed_after = 0; killed_after <= entries.size(); ++killed_after) {
    MemoryDisk disk(Durability::state);
    StateStore written(disk.open(), 0);
    run(written, {entries.begin(), entries.begin() + static_cast<long>(killed_after)}, 4);
    const auto flushed = written.last_flushed_applied().value;
    EXPECT_EQ(flushed, killed_after / 4 * 4);
    disk.crash();
    StateStore again(disk.open());
    ASSERT_EQ(reopened(again), expected[flushed]);
    EXPECT_EQ(again.last_flushed_applied().value, flushed);
    run(again, entries, 4);  // the remaining entries come from the log
    disk.crash();
    StateStore healed(disk.open());
    ASSERT_EQ(reopened(healed), expected[entries.size()]);
  }
}

// Makes `store` equal to a store after a crash, with the state that was last flushed.
void crashed_after(size_t killed_after, const std::vector<Bytes>& entries, Store& store) {
  MemoryDisk disk(Durability::state);
  StateStore written(disk.open(), 0);
  run(written, {entries.begin(), entries.begin() + static_cast<long>(killed_after)}, 4);
  disk.crash();
  StateStore again(disk.open());
  auto content = again.load();
  ASSERT_TRUE(content.ok()) << content.status().to_string();
  store.load(std::move(*content));
}

TEST(StateStore, bug_23_a_watch_neither_goes_back_nor_loses_events_over_compaction_and_crash) {
  const auto entries = workload(2, 120);
  Store whole;
  for (const auto& entry : entries) (void)whole.apply(whole.applied().next(), Term{1}, entry);
  size_t compared = 0;
  for (size_t killed_after = 0; killed_after <= entries.size(); killed_after += 3) {
    Store store;
    crashed_after(killed_after, entries, store);
    while (store.applied().value < entries.size())
      (void)store.apply(store.applied().next(), Term{1}, entries[store.applied().value]);
    ASSERT_EQ(store.window().last(), whole.window().last());
    for (Revision at{0}; at < whole.window().last(); at = at.next()) {
      const auto expected = whole.window().changes_since(at, "");
      const auto seen = store.window().changes_since(at, "");
      if (!seen.ok()) {
        ASSERT_EQ(seen.status().code(), Code::expired) << "said, never skipped";
        continue;
      }
      ASSERT_TRUE(expected.ok()) << "no history that the others have forgotten";
      ASSERT_EQ(seen->changes.size(), expected->changes.size());
      for (size_t i = 0; i < seen->changes.size(); ++i)
        ASSERT_EQ(seen->changes[i].revision, expected->changes[i].revision);
      ++compared;
    }
  }
  EXPECT_GT(compared, 100u);
}

TEST(StateStore, bug_24_the_revision_never_goes_back_when_compaction_and_a_crash_meet) {
  const auto entries = workload(2, 120);
  std::vector<Revision> revisions{Revision{}};
  std::vector<Revision> horizons{Revision{}};
  Store whole;
  for (const auto& entry : entries) {
    (void)whole.apply(whole.applied().next(), Term{1}, entry);
    revisions.push_back(whole.snapshot().revision());
    horizons.push_back(whole.window().horizon());
  }
  ASSERT_GT(horizons.back(), Revision{}) << "the workload compacts";
  for (size_t killed_after = 0; killed_after <= entries.size(); ++killed_after) {
    Store store;
    crashed_after(killed_after, entries, store);
    ASSERT_EQ(store.snapshot().revision(), revisions[store.applied().value]);
    while (store.applied().value < entries.size()) {
      (void)store.apply(store.applied().next(), Term{1}, entries[store.applied().value]);
      ASSERT_EQ(store.snapshot().revision(), revisions[store.applied().value]);
    }
  }
}

TEST(StateStore, every_fault_at_every_write_leaves_a_state_that_was_flushed) {
  const auto entries = workload(2, 24);
  const auto expected = prefixes(entries);
  for (const auto fault :
       {Fault::fail, Fault::full, Fault::tear, Fault::keep, Fault::drop, Fault::hang}) {
    for (uint64_t nth = 1; nth <= 68; ++nth) {
      MemoryDisk disk(Durability::state);
      disk.inject((nth + 1) / 2, fault);
      // Either each entry is written at once, or entries are collected until the flush.
      StateStore written(disk.open(), nth % 2 ? 0 : spill_due_bytes);
      run(written, entries, 4);
      disk.crash();
      StateStore again(disk.open());
      auto content = again.load();
      ASSERT_TRUE(content.ok());
      const auto applied = content->applied.value;
      Store store;
      store.load(std::move(*content));
      ASSERT_EQ(dump(store), expected[applied]) << "fault " << int(fault) << " at " << nth;
      // Only a disk that loses writes which it has reported as done may contain less than was
      // flushed.
      if (fault != Fault::drop) {
        EXPECT_GE(applied, written.last_flushed_applied().value);
      }
    }
  }
}

TEST(StateStore, a_snapshot_contains_the_whole_state_also_with_rocksdb) {
  std::string name = ::testing::TempDir() + "shoal-state-XXXXXX";
  ASSERT_NE(::mkdtemp(name.data()), nullptr);
  const auto entries = workload(3, 60);
  const auto expected = prefixes(entries);
  {
    StateStore from(std::move(*engine::open_rocks(name + "/a", Durability::state)));
    run(from, entries, 10);
    auto source = from.export_snapshot();
    ASSERT_TRUE(source.ok());
    MemoryDisk target(Durability::state);
    StateStore to(target.open());
    run(to, workload(9, 5), 2);  // an old state, which is replaced
    auto sink = to.begin_import((*source)->head());
    ASSERT_TRUE(sink.ok());
    uint64_t number = 0;
    for (auto chunk = (*source)->chunk(0); !chunk->empty(); chunk = (*source)->chunk(++number)) {
      std::string damaged(chunk->view());
      damaged[damaged.size() / 2] ^= 1;
      EXPECT_EQ((*sink)->add(number, Bytes::copy(damaged)).code(), Code::bad_request);
      EXPECT_EQ((*sink)->add(number + 1, *chunk).code(), Code::bad_request);
      ASSERT_TRUE((*sink)->add(number, *chunk).ok());
      ASSERT_TRUE((*sink)->add(number, *chunk).ok()) << "a repeated chunk is ignored";
    }
    EXPECT_EQ(seen(to.finish_import(std::move(*sink))), expected.back());
    EXPECT_EQ(to.last_flushed_applied().value, entries.size());
    target.crash();
    StateStore again(target.open());
    EXPECT_EQ(reopened(again), expected.back());
  }
  StateStore again(std::move(*engine::open_rocks(name + "/a", Durability::state)));
  EXPECT_EQ(reopened(again), expected.back());
  std::filesystem::remove_all(name);
}

log::Transaction large_object(uint64_t sequence, bool there) {
  auto transaction = testing::proposal(sequence);
  if (sequence == 1)
    transaction.records.push_back(
        log::record::OriginOpen{transaction.origin.name, transaction.origin.instance});
  log::Write write;
  write.key = "/pods/a/p" + std::to_string(sequence % 10);
  if (there) write.uid = "u";
  if (there) write.body = Bytes::copy(std::string(1 << 20, 'v'));
  transaction.writes.push_back(std::move(write));
  return transaction;
}

// A state in RocksDB with ten objects of 1 MiB.
class Garbage : public ::testing::Test {
 protected:
  struct Scripted : engine::ForwardingEngine {
    using ForwardingEngine::ForwardingEngine;
    Status reclaim() override {
      SHOAL_TRY(Status(failure));
      SHOAL_TRY(ForwardingEngine::reclaim());
      if (at_the_end) std::exchange(at_the_end, nullptr)();
      return {};
    }
    Result<uint64_t> disk_bytes() const override {
      return *ForwardingEngine::disk_bytes() + overhead;
    }
    Status failure;
    std::function<void()> at_the_end;
    uint64_t overhead = 0;
  };

  void SetUp() override {
    ASSERT_NE(::mkdtemp(folder_.data()), nullptr);
    engine_ = new Scripted(std::move(*engine::open_rocks(folder_ + "/a", Durability::state)));
    disk_.emplace(std::unique_ptr<engine::Engine>(engine_));
    for (int i = 0; i < 10; ++i) write(large_object(++sequence_, true));
    ASSERT_TRUE(disk_->flush().ok());
  }
  void TearDown() override {
    disk_.reset();
    std::filesystem::remove_all(folder_);
  }

  void write(const log::Transaction& transaction) {
    const auto applied =
        store_.apply(store_.applied().next(), Term{1}, testing::entry_of({transaction}, 1));
    ASSERT_TRUE(applied.outcomes.at(0).outcome.committed());
    ASSERT_TRUE(disk_->write(applied).ok());
  }
  void delete_objects() {
    for (int i = 0; i < 10; ++i) write(large_object(++sequence_, false));
  }
  void drop_history() {
    auto compaction = testing::proposal(++sequence_);
    compaction.records.push_back(log::record::Compaction{store_.window().last()});
    write(compaction);
  }
  void expect_that_a_reclaim_frees_all() {
    EXPECT_TRUE(disk_->holds_garbage()) << disk_->garbage_bytes();
    ASSERT_TRUE(disk_->reclaim().ok());
    EXPECT_FALSE(disk_->holds_garbage()) << disk_->garbage_bytes();
    EXPECT_LT(*disk_->disk_bytes() + engine_->bytes_saved_by_compression(),
              engine_->overhead + (1u << 20));
  }

  std::string folder_ = ::testing::TempDir() + "shoal-state-XXXXXX";
  Scripted* engine_ = nullptr;
  std::optional<StateStore> disk_;
  Store store_;
  uint64_t sequence_ = 0;
};

TEST_F(Garbage, arises_when_deleted_objects_leave_the_history) {
  delete_objects();
  ASSERT_TRUE(disk_->flush().ok());
  EXPECT_FALSE(disk_->holds_garbage()) << disk_->garbage_bytes();
  drop_history();
  expect_that_a_reclaim_frees_all();
}

TEST_F(Garbage, that_an_export_has_pinned_is_freed_afterwards) {
  auto source = disk_->export_snapshot();
  delete_objects();
  drop_history();
  EXPECT_FALSE(disk_->reclaim().ok());
  source->reset();
  expect_that_a_reclaim_frees_all();
}

TEST_F(Garbage, is_freed_after_a_failed_reclaim) {
  delete_objects();
  drop_history();
  engine_->failure = {Code::too_many_requests, "no space"};
  EXPECT_FALSE(disk_->reclaim().ok());
  engine_->failure = {};
  expect_that_a_reclaim_frees_all();
}

TEST_F(Garbage, that_arises_during_a_reclaim_is_freed_by_the_next_one) {
  delete_objects();
  engine_->at_the_end = [this] { drop_history(); };
  ASSERT_TRUE(disk_->reclaim().ok());
  expect_that_a_reclaim_frees_all();
}

TEST_F(Garbage, does_not_include_what_a_reclaim_has_failed_to_free) {
  engine_->overhead = 2 * garbage_bytes_min;
  EXPECT_TRUE(disk_->holds_garbage());
  ASSERT_TRUE(disk_->reclaim().ok());
  EXPECT_FALSE(disk_->holds_garbage());
  delete_objects();
  drop_history();
  expect_that_a_reclaim_frees_all();
}

// Returns the bytes of the stored outcomes of an origin.
size_t outcome_bytes(MemoryDisk& disk, std::string_view origin) {
  size_t bytes = 0;
  const auto rows = engine::prefix_range(outcome_rows_prefix(origin));
  EXPECT_TRUE(disk.open()
                  ->scan(engine::Family::records, rows,
                         [&](auto key, auto value) { return bytes += key.size() + value.size(); })
                  .ok());
  return bytes;
}

TEST(StateStore, the_outcomes_of_an_origin_are_deleted_when_others_close_it) {
  constexpr uint64_t written = 5000;  // more than the window
  MemoryDisk disk(Durability::state);
  Store store;
  const auto run = [&](const std::vector<log::Transaction>& transactions) {
    StateStore state(disk.open());
    ASSERT_TRUE(state.load().ok());
    const auto entry = testing::entry_of(transactions, 1);
    ASSERT_TRUE(state.write(store.apply(store.applied().next(), Term{1}, entry)).ok());
    ASSERT_TRUE(state.flush().ok());
  };
  std::vector<log::Transaction> transactions{testing::proposal(1)};
  transactions[0].records.push_back(log::record::OriginOpen{"node/n1", 1});
  for (uint64_t sequence = 2; sequence <= written; ++sequence) {
    if (transactions.size() == log::entry_transactions_max) run(std::exchange(transactions, {}));
    transactions.push_back(testing::proposal(sequence));
  }
  run(transactions);
  EXPECT_GT(outcome_bytes(disk, "node/n1"), outcome_window * 40);
  log::Transaction removal;
  removal.origin = {"node/n2", 1};
  removal.sequence = {1};
  removal.records = {log::record::OriginOpen{"node/n2", 1}, log::record::OriginOpen{"node/n1", 2}};
  run({removal});
  EXPECT_EQ(outcome_bytes(disk, "node/n1"), 0u);
  EXPECT_GT(outcome_bytes(disk, "node/n2"), 0u);
}

// Sends all chunks of a snapshot from `from` to `to`. Installs it if it is complete.
Status import(StateStore& from, StateStore& to, uint64_t parts_max = UINT64_MAX) {
  SHOAL_ASSIGN(auto source, from.export_snapshot());
  SHOAL_ASSIGN(auto sink, to.begin_import(source->head()));
  for (uint64_t number = 0; number < parts_max; ++number) {
    SHOAL_ASSIGN(auto chunk, source->chunk(number));
    if (chunk.empty()) break;
    SHOAL_TRY(sink->add(number, chunk));
  }
  return to.finish_import(std::move(sink)).status();
}

TEST_F(Garbage, of_the_old_state_is_freed_by_an_import) {
  MemoryDisk other{Durability::state};
  StateStore from(other.open());
  Store store;
  const auto entry = testing::entry_of({large_object(1, true)}, 1);
  ASSERT_TRUE(from.write(store.apply(LogIndex{1}, Term{1}, entry)).ok());
  ASSERT_TRUE(import(from, *disk_).ok());
  EXPECT_LT(*disk_->disk_bytes() + engine_->bytes_saved_by_compression(), 2u << 20);
}

TEST(StateStore,
     a_part_that_arrives_whole_and_cannot_be_read_is_refused_before_the_state_is_touched) {
  const auto entries = workload(3, 60);
  MemoryDisk target(Durability::state);
  StateStore to(target.open());
  run(to, entries, 10);
  for (const auto family : {engine::Family::records, engine::Family::objects}) {
    auto sink = *to.begin_import({LogIndex{99}, Term{1}});
    std::string pairs;
    put_pair(pairs, family, "what is this", "x");
    const auto refused = sink->add(0, make_chunk(0, true, pairs));
    EXPECT_EQ(refused.code(), Code::invalid) << refused.to_string();
    EXPECT_FALSE(sink->complete());
  }
  EXPECT_EQ(reopened(to), prefixes(entries).back());
}

// The record is shortened. The disk's own checksums would not detect this.
TEST(StateStore, a_record_that_does_not_parse_refuses_the_load_and_is_found_by_a_walk) {
  for (const auto* key : {"state", "counter/c0", "origin/node/n1"}) {
    MemoryDisk disk(Durability::state);
    run(*std::make_unique<StateStore>(disk.open()), workload(1, 40), 10);
    {
      auto engine = disk.open();
      const auto stored = *engine->get(engine::Family::records, key);
      ASSERT_TRUE(stored) << key;
      engine::WriteBatch batch;
      batch.put(engine::Family::records, key, stored->slice(0, 7));
      ASSERT_TRUE(engine->write(batch).ok() && engine->sync().ok());
    }
    StateStore again(disk.open());
    const auto loaded = again.load();
    EXPECT_TRUE(engine::is_damaged(loaded.status())) << key << ": " << loaded.status().to_string();
    auto cursor = again.cursor();
    EXPECT_TRUE(engine::is_damaged(again.check(cursor, 1 << 20).status())) << key;
  }
}

// A leader with this error ends its process, so that another member leads and sends a snapshot.
TEST(StateStore, bug_14_damage_is_neither_sent_in_a_snapshot_nor_passed_by_a_walk) {
  const auto entries = workload(1, 60);
  for (uint64_t dice = 0; dice < 40; ++dice) {
    MemoryDisk disk(Durability::state);
    StateStore state(disk.open());
    run(state, entries, 10);
    auto whole = state.cursor();
    while (!whole.done()) ASSERT_TRUE(state.check(whole, 500).ok());
    ASSERT_TRUE(disk.flip_bit(engine::Family::objects, dice * 7919));
    auto source = state.export_snapshot();
    ASSERT_TRUE(source.ok());
    EXPECT_TRUE(engine::is_damaged((*source)->chunk(0).status())) << dice;
    auto cursor = state.cursor();
    Status found;
    while (!cursor.done() && found.ok()) found = state.check(cursor, 500).status();
    EXPECT_TRUE(engine::is_damaged(found)) << dice;
  }
}

TEST(StateStore, a_snapshot_replaces_the_content_of_rocksdb) {
  std::string name = ::testing::TempDir() + "shoal-state-XXXXXX";
  ASSERT_NE(::mkdtemp(name.data()), nullptr);
  MemoryDisk disk(Durability::state);
  StateStore from(disk.open());
  const auto entries = workload(3, 60);
  run(from, entries, 10);
  for (const auto* was : {"empty", "used"}) {
    {
      StateStore to(std::move(*engine::open_rocks(name + "/" + was, Durability::state)));
      if (was == std::string("used")) run(to, workload(9, 40), 3);
      ASSERT_TRUE(import(from, to).ok());
      run(to, {}, 1);  // and the store continues to work
    }
    StateStore again(std::move(*engine::open_rocks(name + "/" + was, Durability::state)));
    EXPECT_EQ(reopened(again), prefixes(entries).back()) << was;
    for (const auto& file : std::filesystem::directory_iterator(name + "/" + was))
      EXPECT_FALSE(file.is_directory()) << file.path() << " is left over";
  }
  std::filesystem::remove_all(name);
}

TEST(StateStore, a_snapshot_cut_short_changes_nothing) {
  const auto entries = workload(4, 10);
  MemoryDisk disk(Durability::state), other(Durability::state);
  StateStore old(disk.open()), from(other.open());
  run(old, entries, 10);
  run(from, workload(5, 30), 10);
  EXPECT_EQ(import(from, old, 0).code(), Code::bad_request);
  ASSERT_TRUE(old.flush().ok());
  disk.crash();
  StateStore again(disk.open());
  EXPECT_EQ(reopened(again), prefixes(entries).back());
}

TEST(StateStore, a_crash_during_an_install_leaves_the_old_state_the_new_or_none) {
  const auto before = workload(4, 10), after = workload(5, 30);
  const auto old = prefixes(before).back(), now = prefixes(after).back();
  MemoryDisk other(Durability::state);
  StateStore from(other.open());
  run(from, after, 10);
  bool installed = false;
  for (uint64_t nth = 1; !installed; ++nth) {
    for (const auto fault : {Fault::fail, Fault::tear, Fault::keep, Fault::full}) {
      MemoryDisk disk(Durability::state);
      StateStore to(disk.open());
      run(to, before, 10);
      disk.inject(disk.writes() + nth, fault);
      const auto status = import(from, to);
      installed = status.ok();
      disk.crash();
      StateStore again(disk.open());
      const auto content = again.load();
      ASSERT_TRUE(content.ok());
      Store store;
      const auto applied = content->applied.value;
      store.load(*content);
      const auto found = dump(store);
      EXPECT_TRUE(found == now || (!installed && (applied == 0 || found == old)))
          << "fault " << int(fault) << " at " << nth;
    }
    ASSERT_LT(nth, 100u);
  }
}

TEST(StateStore, an_interrupted_install_is_finished_only_once) {
  const auto before = workload(4, 10), after = workload(5, 30);
  MemoryDisk other(Durability::state);
  StateStore from(other.open());
  run(from, after, 10);
  size_t emptied = 0;
  for (uint64_t nth = 1; nth <= 6; ++nth) {
    MemoryDisk disk(Durability::state);
    StateStore to(disk.open());
    run(to, before, 10);
    disk.inject(disk.writes() + nth, Fault::fail);
    const bool installed = import(from, to).ok();
    disk.crash();
    StateStore emptier(disk.open());
    const auto content = emptier.load();
    ASSERT_TRUE(content.ok());
    if (installed || content->applied) continue;
    ++emptied;
    run(emptier, before, 10);  // everything comes from the log, which may be compacted from then on
    disk.crash();
    StateStore again(disk.open());
    EXPECT_EQ(reopened(again), prefixes(before).back()) << nth;
  }
  EXPECT_GT(emptied, 0u);
}

TEST(StateStore, an_empty_state_is_not_cleared_before_a_snapshot_is_installed) {
  MemoryDisk disk(Durability::state), other(Durability::state);
  StateStore from(disk.open());
  run(from, workload(3, 60), 10);
  metrics::Counter written;
  StateStore to(engine::measure(other.open(), {nullptr, &written, nullptr}, system_clock()));
  run(to, {}, 1);
  ASSERT_TRUE(import(from, to).ok());
  EXPECT_LT(written.value(), log::key_bytes_max)
      << "no end of a range, and the rest is taken whole";
  ASSERT_TRUE(import(from, to).ok());
  EXPECT_GT(written.value(), log::key_bytes_max);
}

}  // namespace
}  // namespace shoal::store
