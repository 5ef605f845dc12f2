// A leader under load collects transactions until its previous entry is committed.
#include <gtest/gtest.h>

#include "actors/runtime/supervision/system.hpp"
#include "storage/raft/testing/memory_disk.hpp"
#include "storage/replica/raft_actor.hpp"
#include "storage/replica/testing/executors.hpp"

namespace shoal::cluster {
namespace {

// Member 1 of two. Its disk saves at once, and the test plays the other member.
class BusyLeader : public ::testing::Test,
                   replica::LogDisk,
                   replica::StateMachine,
                   replica::PeerSender,
                   replica::LeaderRoute {
 protected:
  void SetUp() override {
    const auto make_entry = [this](const std::vector<Bytes>& transactions, WallTime) {
      sizes_.push_back(transactions.size());
      return Bytes::copy("entry");
    };
    const auto setup =
        std::make_shared<replica::RaftSetup>(replica::RaftSetup{.id = {1},
                                                                .disk = this,
                                                                .read_executor = &executor_,
                                                                .machine = this,
                                                                .peers = this,
                                                                .leadership = &leadership_,
                                                                .route = this,
                                                                .make_entry = make_entry});
    system_->run({}, {worker<replica::RaftActor>("raft", raft_, setup)});
    while (sent_.empty()) run_for(*system_, clock_, replica::RaftTiming().tick);
    answer(raft::MessageType::pre_vote_reply);
    answer(raft::MessageType::vote_reply);
    acknowledge_all();
  }
  void propose(size_t transactions) {
    raft_.send_unbounded(replica::Submit{std::vector<Bytes>(transactions, Bytes::copy("t"))});
    system_->run_ready();
  }
  void acknowledge_all() { answer(raft::MessageType::append_reply, disk_.last_index()); }

  replica::testing::InlineExecutor executor_;
  raft::testing::MemoryDisk disk_;
  replica::Leadership leadership_;
  std::vector<size_t> sizes_;  // of the entries
  std::vector<raft::Message> sent_;
  ManualClock clock_;
  Ref<replica::RaftMail> raft_ = make_ref<replica::RaftActor>();
  std::unique_ptr<System> system_ = System::create({.clock = &clock_, .deterministic = true});

 private:
  void answer(raft::MessageType type, LogIndex index = {}) {
    raft_.send_unbounded(
        replica::PeerMessage{{.type = type, .from = {2}, .to = {1}, .term = {1}, .index = index}});
    system_->run_ready();
  }
  void open(uint64_t, std::function<void(Result<raft::Start>)> done) override {
    done(raft::Start{.membership = {.voters = {MemberId{1}, MemberId{2}}}});
  }
  void write(uint64_t, raft::Save save, std::function<void(Status)> done) override {
    disk_.enqueue(std::move(save));
    disk_.complete();
    done({});
  }
  bool claim_snapshot(const raft::SnapshotMeta&) override { return false; }
  const raft::LogReader& reader() const override { return disk_; }
  void began(uint64_t, raft::SnapshotMeta) override {}
  void apply(uint64_t, std::vector<raft::Entry> entries, raft::SnapshotMeta,
             std::function<void(LogIndex)> done) override {
    done(entries.back().index);
  }
  void seek_skip(uint64_t, LogIndex, std::function<void(bool)>) override {}
  void send(const raft::Message& message) override { sent_.push_back(message); }
  void set_repeated_heartbeats(std::vector<raft::RepeatedHeartbeat>, MonoTime) override {}
  void renew_repeated_heartbeats(MonoTime) override {}
  MonoTime heard(MemberId) const override { return MonoTime::min(); }
  bool submit(std::vector<Bytes>) override { return false; }
  void leader_changed(const replica::LeaderChanged&) override {}
};

TEST_F(BusyLeader, a_few_transactions_do_not_wait_for_a_commit) {
  propose(replica::busy_entry_transactions - 1);
  propose(1);
  EXPECT_EQ(sizes_, (std::vector<size_t>{replica::busy_entry_transactions - 1, 1}));
}

TEST_F(BusyLeader, the_next_entry_carries_the_commit_index_of_a_large_one) {
  propose(replica::busy_entry_transactions);
  propose(1);
  propose(2);
  sent_.clear();
  acknowledge_all();
  EXPECT_EQ(sizes_, (std::vector<size_t>{replica::busy_entry_transactions, 3}));
  ASSERT_FALSE(sent_.empty());
  ASSERT_EQ(sent_.back().entries.size(), 1u);
  EXPECT_EQ(sent_.back().commit.next(), sent_.back().entries[0].index);
}

TEST_F(BusyLeader, a_slow_follower_delays_the_next_entry_by_one_tick_at_most) {
  propose(replica::busy_entry_transactions);
  propose(1);
  EXPECT_EQ(sizes_.size(), 1u);
  run_for(*system_, clock_, replica::RaftTiming().tick);
  EXPECT_EQ(sizes_.size(), 2u);
}

}  // namespace
}  // namespace shoal::cluster
