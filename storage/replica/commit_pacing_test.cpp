#include "storage/replica/commit_pacing.hpp"

#include <gtest/gtest.h>

namespace shoal::replica {
namespace {

class PacedCommits : public ::testing::Test {
 protected:
  bool announcement_waits(uint64_t to = 2) {
    return pacing_.may_wait({.type = raft::MessageType::append, .to = {to}, .context = 1}, now_);
  }
  void append_after(Duration pause) {
    now_ += pause;
    const raft::Message append{.type = raft::MessageType::append, .entries = {raft::Entry{}}};
    EXPECT_FALSE(pacing_.may_wait(append, now_));
  }
  void write_back_to_back() {
    (void)announcement_waits();
    append_after(next_append_soon);
  }

  CommitPacing pacing_;
  MonoTime now_{};
};

TEST_F(PacedCommits, only_writes_that_follow_each_other_at_once_delay_an_announcement) {
  append_after({});
  EXPECT_FALSE(announcement_waits());
  append_after(next_append_soon);
  EXPECT_TRUE(announcement_waits());
  append_after(next_append_soon + Duration(1));
  EXPECT_FALSE(announcement_waits());
}

TEST_F(PacedCommits, a_follower_that_has_sent_a_write_hears_of_commits_at_once) {
  write_back_to_back();
  pacing_.note_write_of({2}, now_);
  now_ += writer_waits_for - Duration(1);
  pacing_.note_write_of({4}, now_);
  EXPECT_FALSE(announcement_waits(2));
  EXPECT_TRUE(announcement_waits(3));
  now_ += Duration(1);
  EXPECT_TRUE(announcement_waits(2));
}

TEST_F(PacedCommits, messages_that_need_an_answer_never_wait) {
  write_back_to_back();
  EXPECT_FALSE(pacing_.may_wait({.type = raft::MessageType::append}, now_));
  EXPECT_FALSE(pacing_.may_wait({.type = raft::MessageType::heartbeat, .context = 1}, now_));
}

}  // namespace
}  // namespace shoal::replica
