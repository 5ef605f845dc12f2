#include "storage/store/unwritten_changes.hpp"

#include <gtest/gtest.h>

#include <thread>

#include "storage/engine/memory_engine.hpp"
#include "storage/store/testing.hpp"

namespace shoal::store {
namespace {

// The effects of each entry of a workload, and the text form of the state after it.
struct RecordedRun {
  explicit RecordedRun(size_t length) {
    Store store;
    dumps.push_back(testing::dump(store));
    for (const auto& entry : testing::workload(2, length)) {
      effects.push_back(store.apply(store.applied().next(), Term{1}, entry));
      dumps.push_back(testing::dump(store));
    }
  }
  // Returns the last entry on the disk after a crash.
  uint64_t expect_whole(engine::MemoryDisk& disk) const {
    disk.crash();
    Store store;
    store.load(*StateStore(disk.open()).load());
    EXPECT_EQ(testing::dump(store), dumps.at(store.applied().value));
    return store.applied().value;
  }
  std::vector<Applied> effects;
  std::vector<std::string> dumps;
};

std::vector<std::string> stored_versions(engine::MemoryDisk& disk) {
  std::vector<std::string> keys;
  const auto keep = [&](auto key, auto) {
    keys.emplace_back(key);
    return true;
  };
  EXPECT_TRUE(disk.open()->scan(engine::Family::objects, {}, keep).ok());
  return keys;
}

TEST(UnwrittenChanges, a_version_that_has_left_the_history_is_never_written) {
  const RecordedRun run(120);
  engine::MemoryDisk stepwise(engine::Durability::state), empty(engine::Durability::state);
  StateStore state(stepwise.open(), 0);
  UnwrittenChanges changes;
  size_t versions = 0;
  for (const auto& applied : run.effects) {
    ASSERT_TRUE(state.write(applied).ok());
    changes.add(applied);
    versions += applied.recorded.size();
  }
  ASSERT_TRUE(state.flush().ok());
  const auto batch = changes.to_batch(*empty.open());
  std::vector<std::string> written;
  for (const auto& operation : batch->operations())
    if (operation.family == engine::Family::objects) written.push_back(operation.key);
  EXPECT_EQ(written, stored_versions(stepwise));
  EXPECT_LT(written.size(), versions);
}

TEST(UnwrittenChanges, large_objects_that_were_deleted_or_emptied_do_not_stay_in_memory) {
  constexpr size_t large = 100'000;
  for (const bool deletes : {true, false}) {
    engine::MemoryDisk disk(engine::Durability::state);
    StateStore state(disk.open(), large / 2);
    Applied applied{.index = {1}, .term = {1}};
    const auto version = [](uint64_t revision, size_t size) {
      Object object{"/configmaps/a/b", "u", {revision}, {1}};
      object.raw_body = Bytes::copy(std::string(size, 'x'));
      return std::make_shared<const Object>(std::move(object));
    };
    applied.recorded = {{{{2}, version(1, large), deletes ? nullptr : version(2, 1)}}};
    applied.compacted = applied.recorded;
    const std::weak_ptr replaced = applied.recorded[0].change.before;
    ASSERT_TRUE(state.write(std::exchange(applied, {})).ok());
    EXPECT_TRUE(replaced.expired());
    EXPECT_GE(state.unflushed_bytes(), large);
  }
}

TEST(UnwrittenChanges, a_flush_on_another_thread_saves_whole_entries_in_order) {
  const RecordedRun run(120);
  for (size_t begin = 1; begin < run.effects.size(); begin += 7) {
    engine::MemoryDisk disk(engine::Durability::state);
    StateStore state(disk.open(), begin % 2 ? 1000 : spill_due_bytes);
    std::jthread flusher;
    for (const auto& applied : run.effects) {
      ASSERT_TRUE(state.write(applied).ok());
      if (applied.index.value == begin)
        flusher = std::jthread(
            [&, reached = state.begin_flush()] { EXPECT_TRUE(state.end_flush(reached).ok()); });
    }
    flusher.join();
    EXPECT_EQ(state.last_flushed_applied().value, begin);
    EXPECT_GE(run.expect_whole(disk), begin);
  }
}

}  // namespace
}  // namespace shoal::store
