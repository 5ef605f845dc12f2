// Tests snapshots that arrive while another one waits to be installed.
#include <gtest/gtest.h>

#include "storage/engine/memory_engine.hpp"
#include "storage/replica/disk.hpp"
#include "storage/store/testing.hpp"

namespace shoal::replica {
namespace {

using engine::Durability;
using engine::MemoryDisk;

raft::SnapshotMeta meta_at(uint64_t index) {
  raft::SnapshotMeta meta{{index}, {1}, {}, {1}};
  meta.membership.voters = {{1}, {2}, {3}};
  return meta;
}

// Returns a snapshot of the first entries of the workload, which consists of a single chunk.
Bytes part_at(uint64_t index) {
  MemoryDisk disk(Durability::state);
  store::StateStore from(disk.open());
  store::Store applied;
  for (const auto& entry : store::testing::workload(1, index))
    EXPECT_TRUE(from.write(applied.apply(applied.applied().next(), Term{1}, entry)).ok());
  return *(*from.export_snapshot())->chunk(0);
}

// Runs each job at once, unless it is held.
struct HeldExecutor final : Executor {
  void post(std::function<void()> job) override {
    if (held) return jobs.push_back(std::move(job));
    job();
  }
  void release() {
    held = false;
    for (const auto& job : std::exchange(jobs, {})) job();
  }
  bool held = false;
  std::vector<std::function<void()>> jobs;
};

struct Staging : ::testing::Test {
  Staging() {
    DiskParts parts;
    parts.log = *log::LogStore::open(log.open(), MemberId{1});
    parts.state = std::make_unique<store::StateStore>(state.open());
    parts.log_executor = parts.apply_executor = &now;
    parts.on_applied = [](const store::Applied&) {};
    disk = *Disk::create(std::move(parts));
    disk->open(1, [](const auto& start) { ASSERT_TRUE(start.ok()); });
  }
  Status stage(uint64_t source, uint64_t index, const Bytes& part, uint64_t number = 0) {
    return disk->stage(MemberId{source}, meta_at(index), number, part);
  }
  Status install(uint64_t index) {
    raft::Save save;
    save.token = index;
    save.snapshot = meta_at(index);
    Status outcome(Code::internal, "it never ended");
    disk->write(1, save, [&](Status status) { outcome = std::move(status); });
    return outcome;
  }

  MemoryDisk log{Durability::log}, state{Durability::state};
  HeldExecutor now;
  std::unique_ptr<Disk> disk;
};

TEST_F(Staging, a_snapshot_that_raft_installs_is_kept_while_another_is_received) {
  ASSERT_TRUE(stage(2, 8, part_at(8)).ok());
  ASSERT_TRUE(disk->claim_snapshot(meta_at(8)));
  EXPECT_EQ(stage(3, 20, Bytes::copy("not yet all")).code(), Code::bad_request);
  EXPECT_EQ(disk->receiving_from(), MemberId{3});
  EXPECT_TRUE(stage(2, 8, part_at(8), 1).ok()) << "said again of what is whole";
  ASSERT_TRUE(install(8).ok());
  EXPECT_EQ(disk->store().applied(), LogIndex{8});
  EXPECT_FALSE(disk->claim_snapshot(meta_at(8)));
  ASSERT_TRUE(stage(3, 20, part_at(20)).ok()) << "and so does the other one";
  ASSERT_TRUE(install(20).ok());
  EXPECT_EQ(disk->store().applied(), LogIndex{20});
}

TEST_F(Staging, a_second_snapshot_does_not_replace_one_that_raft_has_claimed) {
  ASSERT_TRUE(stage(2, 8, part_at(8)).ok());
  ASSERT_TRUE(disk->claim_snapshot(meta_at(8)));
  ASSERT_TRUE(stage(3, 20, part_at(20)).ok());
  ASSERT_TRUE(install(8).ok());
  ASSERT_TRUE(disk->claim_snapshot(meta_at(20)));
  ASSERT_TRUE(install(20).ok());
  EXPECT_EQ(disk->store().applied(), LogIndex{20});
}

TEST_F(Staging, snapshots_that_wait_for_a_slow_disk_are_limited_and_all_installed) {
  now.held = true;
  int installed = 0;
  for (const uint64_t index : {8, 12}) {
    ASSERT_TRUE(stage(2, index, part_at(index)).ok());
    ASSERT_TRUE(disk->claim_snapshot(meta_at(index)));
    disk->write(1, {.token = index, .snapshot = meta_at(index)},
                [&](const Status& status) { installed += status.ok(); });
  }
  EXPECT_EQ(stage(2, 20, part_at(20)).code(), Code::unavailable);
  now.release();
  EXPECT_EQ(installed, 2);
  ASSERT_TRUE(stage(2, 20, part_at(20)).ok());
  ASSERT_TRUE(install(20).ok());
  EXPECT_EQ(disk->store().applied(), LogIndex{20});
}

TEST_F(Staging, an_outdated_snapshot_is_dropped) {
  ASSERT_TRUE(stage(2, 8, part_at(8)).ok());
  const auto entries = store::testing::workload(1, 8);
  for (uint64_t i = 1; i <= 8; ++i) {
    EXPECT_TRUE(disk->claim_snapshot(meta_at(8))) << i;
    disk->apply(1, {{{1}, {i}, raft::EntryKind::normal, entries[i - 1]}}, {}, [](LogIndex) {});
  }
  EXPECT_FALSE(disk->claim_snapshot(meta_at(8)));
  EXPECT_EQ(disk->receiving_from(), MemberId{});
}

}  // namespace
}  // namespace shoal::replica
