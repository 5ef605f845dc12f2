#include "storage/replica/paged_reader.hpp"

#include <gtest/gtest.h>

#include "storage/raft/testing/memory_disk.hpp"
#include "storage/replica/testing/executors.hpp"

namespace shoal::replica {
namespace {

constexpr uint64_t old_entries = 10;  // they fill several pages

struct CountingDisk final : raft::testing::MemoryDisk {
  std::vector<raft::Entry> entries(LogIndex from, LogIndex end, size_t bytes_max) const override {
    ++reads;
    return MemoryDisk::entries(from, end, bytes_max);
  }
  mutable int reads = 0;
};

// A member that restarts with committed entries, of which it has applied the first.
struct RestartedMember {
  RestartedMember(MemberId id, uint64_t entries) {
    std::vector<raft::Entry> log;
    const Bytes payload = Bytes::copy(std::string(log_page_bytes / 4, 'x'));
    for (uint64_t i = 1; i <= entries; ++i)
      log.push_back({{1}, {i}, raft::EntryKind::normal, payload});
    const raft::HardState hard_state{.term = {1}, .commit = {entries}};
    disk.preset(hard_state, std::move(log));
    const raft::Start start{hard_state, applied, {.voters = {{1}, {2}}}, {}, {entries}};
    node.emplace(raft::Config{.id = id}, start, reader);
  }

  // Returns whether there was something to do.
  bool drain(RestartedMember& peer) {
    if (!node->has_ready()) return false;
    raft::Ready ready = node->take_ready();
    if (!ready.save.empty()) {
      disk.enqueue(ready.save);
      node->saved(disk.complete().token);
    }
    for (const auto& message : ready.send_now) peer.node->step(message);
    for (const auto& message : ready.send_after_save) peer.node->step(message);
    if (!ready.apply.empty()) node->applied(applied = ready.apply.back().index);
    return true;
  }

  CountingDisk disk;
  testing::QueueExecutor executor;
  PagedReader::Page loaded;
  PagedReader reader{disk, executor, [this](PagedReader::Page page) { loaded = std::move(page); }};
  LogIndex applied{1};
  std::optional<raft::Raft> node;
};

TEST(PagedReader, raft_applies_and_replicates_old_entries_without_reading_the_disk_itself) {
  RestartedMember leader({1}, old_entries), follower({2}, 1);
  const auto settle = [&] {
    while (leader.drain(follower) || follower.drain(leader)) {
    }
  };
  leader.node->campaign();
  for (int tick = 0; tick < 50; ++tick) {
    settle();
    leader.node->tick();
  }
  EXPECT_TRUE(leader.node->is_leader()) << "heartbeats continue while the disk hangs";
  EXPECT_EQ(leader.disk.reads, 0);

  int pages = 0;
  for (; leader.executor.run_one(); ++pages) {
    leader.reader.offer(leader.loaded, [&] {
      leader.node->entries_loaded();
      settle();
    });
  }
  EXPECT_EQ(leader.disk.reads, pages);
  EXPECT_EQ(leader.applied, LogIndex{old_entries + 1});
  EXPECT_EQ(follower.applied, LogIndex{old_entries + 1});
}

}  // namespace
}  // namespace shoal::replica
