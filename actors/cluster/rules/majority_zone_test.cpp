#include "actors/cluster/rules/majority_zone.hpp"

#include <gtest/gtest.h>

#include <sstream>

namespace shoal::cluster {
namespace {

// Each word describes one of the members 1, 2, ...: its zone ('-': none), and whether it is dead
// (!), stalled (?), a learner (l), a witness (w) or a worker (k). Member 1 leads.
struct SitedGroup {
  explicit SitedGroup(const std::string& words) {
    std::istringstream in(words);
    for (std::string word; in >> word;) {
      const auto has = [&](char mark) { return word.find(mark, 1) != word.npos; };
      Member member;
      member.id = {members.size() + 1};
      member.name = std::to_string(member.id.value);
      if (word[0] != '-') member.zone = word[0];
      member.dead = has('!');
      member.stalled = has('?');
      member.witness = has('w');
      member.worker = has('k');
      if (!has('l') && !has('k')) leader.group.voters.push_back(member.id);
      members[member.name] = member;
      all.push_back(member.name);
    }
  }
  static std::string joined(const std::vector<NodeName>& names) {
    std::string text;
    for (const NodeName& name : names) text += name;
    return text;
  }
  std::string successors(const Observations& seen = {}) const {
    return joined(better_placed_voters(members, leader, seen, all));
  }

  Members members;
  std::vector<NodeName> all;
  ObservingLeader leader{"1", {}};
};

TEST(MajorityZone, has_the_leader_and_the_controllers) {
  struct Row {
    const char *members, *successors, *hosts;
  };
  const Row rows[] = {
      {"a b c", "", "123"},       {"a - -", "", "123"},       {"a a b", "", "12"},
      {"a b b", "23", "23"},      {"- b b", "23", "23"},      {"a b! b", "3", "3"},
      {"a b? b?", "", "1"},       {"a b bw", "2", "2"},       {"a b c bk bk bk", "", "123"},
      {"a b b al", "23", "1234"}, {"a b b bl", "23", "234"},  {"a a b b c", "", "12345"},
      {"a a b! b! c", "", "125"}, {"a a b b b", "345", "345"}};
  for (const Row& row : rows) {
    const SitedGroup group(row.members);
    EXPECT_EQ(group.successors(), row.successors) << row.members;
    EXPECT_EQ(SitedGroup::joined(controller_hosts(group.members)), row.hosts) << row.members;
  }
}

TEST(MajorityZone, a_leader_stays_while_a_link_between_live_replicas_is_broken) {
  const Observations seen{{"2", {{"3", {PeerHealth::silent}}}}};
  EXPECT_EQ(SitedGroup("a b b").successors(seen), "");
  EXPECT_EQ(SitedGroup("a b! b").successors(seen), "3");
}

TEST(ZoneHandover, waits_for_a_steady_successor_and_longer_each_time) {
  ZoneHandover handover;
  MonoTime now{};
  const auto seconds_until_due = [&](Term term) {
    int waited_s = 0;
    for (; !handover.due(term, {"2"}, now); now += 1s) ++waited_s;
    return waited_s;
  };
  EXPECT_FALSE(handover.due({1}, {"2"}, now));
  now += 29s;
  EXPECT_FALSE(handover.due({1}, {}, now));
  for (const int expected_s : {30, 60, 120, 240, 480, 960, 960})
    EXPECT_EQ(seconds_until_due({1}), expected_s);
  now += 1h;
  EXPECT_FALSE(handover.due({1}, {"2"}, now));
  now += 1min;  // another node has led meanwhile
  EXPECT_EQ(seconds_until_due({3}), 30);
}

}  // namespace
}  // namespace shoal::cluster
