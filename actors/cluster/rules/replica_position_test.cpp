// Tables of what a held replica does, and of which entries may be skipped. "n1@56!57" means that n1
// has applied entry 56 and is held before 57. A member's id is the number in its name; w3 is a
// witness. "n1@60s" means that n1 skips the entry in question.
#include "actors/cluster/rules/replica_position.hpp"

#include <gtest/gtest.h>

#include <sstream>

namespace shoal::cluster {
namespace {

std::vector<ReplicaPosition> positions(const std::string& text) {
  std::vector<ReplicaPosition> out;
  std::istringstream in(text);
  for (std::string word; in >> word;) {
    const auto at = word.find('@'), held = word.find('!');
    ReplicaPosition one;
    one.node = word.substr(0, at);
    one.member = {std::stoul(one.node.substr(1))};
    one.witness = word[0] == 'w';
    one.skips = word.back() == 's';
    one.applied = {std::stoul(word.substr(at + 1))};
    if (held != word.npos) one.held_at = {std::stoul(word.substr(held + 1))};
    out.push_back(one);
  }
  return out;
}

TEST(ReplicaPosition, decides_what_a_held_replica_does) {
  const struct {
    const char* self;
    const char* reachable;
    const char* applied_by;  // "": no member has applied it
    bool rebuild;
    bool readable;
  } rows[] = {
      {"n1", "n1@56!57", "", false, false},
      {"n1", "n1@56!57 n2@56!57", "", false, true},
      {"n1", "n1@56!57 n2@56!57 n3@56!57", "", false, true},
      // It has not yet applied entry 56, which may have been acknowledged.
      {"n1", "n1@55!57 n2@56!57 n3@56!57", "", false, false},
      {"n1", "n1@56!57 n2@55!57", "", false, true},
      {"n1", "n1@56!57 n2@40", "", false, false},
      {"n1", "n1@56!57 n2@40!41", "", false, false},
      {"n1", "n1@56!57 n9@56!57", "", false, false},  // not a voter
      {"n1", "n1@56!57 n3@90 n2@57", "n2", true, false},
      // Without this replica, the others that answer are no quorum, so its log is needed.
      {"n1", "n1@56!57 n3@57", "n3", false, false},
      // Two of three are held, so one is rebuilt after the other.
      {"n1", "n1@56!57 n2@56!57 n3@60", "n3", true, false},
      {"n2", "n1@56!57 n2@56!57 n3@60", "n3", false, false},
      {"n2", "n2@56!57 n3@60", "n3", false, false},  // the first one is being rebuilt
      {"n2", "n1@61 n2@56!57 n3@60", "n1", true, false},
      // A replica that is held before an entry nobody has applied does not delay the others.
      {"n2", "n1@90!91 n2@56!57 n3@60", "n1", true, false},
      {"n2", "n1@58!59 n2@56!57 n3@60", "n1", false, false},
      {"n1", "n1@56!57 n2@60 w3@60", "n2", true, false},
      {"n1", "n1@56!57 n2@56!57 w3@60", "", false, true},
      // It was released while it waited for the answers.
      {"n2", "n1@60 n2@56 n3@60", "", false, false},
      {"n2", "n1@56!57 n2@56 n3@56!57", "", false, false},
      // Another replica has found the skip record first. A witness has no state that could show it.
      {"n2", "n1@60s n2@56!57 n3@56!57", "", false, false},
      {"n1", "n1@56!57 n2@60 w3@60s", "n2", true, false},
      // A learner.
      {"n4", "n4@56!57 n1@60 n2@60", "n1", true, false},
  };
  const raft::Membership group{{{1}, {2}, {3}}, {}, {{4}}, {}, {}, false};
  for (const auto& row : rows) {
    const auto verdict = decide_held(row.self, positions(row.reachable), group);
    const auto what = std::string(row.self) + " of " + row.reachable;
    EXPECT_EQ(verdict.applied_by.value_or(""), row.applied_by) << what;
    EXPECT_EQ(verdict.rebuild, row.rebuild) << what;
    EXPECT_EQ(verdict.readable, row.readable) << what;
  }
  const raft::Membership alone{{{1}}, {}, {}, {}, {}, false};
  EXPECT_TRUE(decide_held("n1", positions("n1@56!57"), alone).readable);
  EXPECT_FALSE(decide_held("n1", positions("n1@56!57"), {}).readable) << "of no group yet";
}

TEST(ReplicaPosition, an_entry_is_skipped_only_if_all_replicas_are_held_before_it) {
  const struct {
    uint64_t index;
    const char* reachable;
    const char* why;  // "": the entry may be skipped
  } rows[] = {
      {57, "n1@56!57", ""},
      {57, "n1@56!57 n2@56!57 n3@56!57", ""},
      {57, "n1@56!57 n2@56!57 w3@60", ""},
      {57, "n1@56!57 n2@60",
       "n2 has applied entry 57: nothing is skipped; held nodes are rebuilt from its state"},
      {57, "n1@60 n2@60", "n1 has applied entry 57: nothing is skipped"},
      {0, "n1@60", "entries are counted from 1"},
      {99, "n1@60 n2@60",
       "no node is held before entry 99: only an entry that crashes nodes can be skipped"},
      {99, "n1@56!57 n2@56!57", "no node is held before entry 99; n1 is held before entry 57"},
      {57, "n1@56!57 n2@40",
       "n2 has applied entry 40 and may yet apply 57: try again when it has, or stop it"},
  };
  for (const auto& row : rows)
    EXPECT_EQ(may_skip({row.index}, positions(row.reachable)).message(), row.why)
        << row.index << " of " << row.reachable;
}

}  // namespace
}  // namespace shoal::cluster
