#include <gtest/gtest.h>

#include "actors/cluster/rules/death.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "actors/cluster/rules/peer_messages.hpp"
#include "schema/base/random.hpp"

namespace shoal::cluster {
namespace {

// One letter for each of the nodes a, b, c, ...: V voter, L learner, R replica outside the Raft
// group, E worker, O worker with --worker. Nodes with a small letter are dead.
struct Lineup {
  explicit Lineup(std::string_view letters) {
    for (const char letter : letters) {
      const int role = std::toupper(letter);
      Member member;
      member.name = std::string(1, static_cast<char>('a' + members.size()));
      member.id = {members.size() + 1};
      member.dead = role != letter;
      member.worker_only = role == 'O';
      member.worker = role == 'E' || role == 'O';
      if (role == 'V') group.voters.push_back(member.id);
      if (role == 'L') group.learners.push_back(member.id);
      members[member.name] = member;
    }
  }
  std::string change() const {
    const auto [to_replica, to_worker] = decide_worker_roles(members, group);
    return (to_replica.empty() ? "" : "+" + to_replica) + (to_worker.empty() ? "" : "-" + to_worker);
  }
  Members members;
  raft::Membership group;
};

TEST(WorkerRoles, the_leader_keeps_nine_replicas) {
  EXPECT_EQ(Lineup("VVVVVVVLLEE").change(), "");
  EXPECT_EQ(Lineup("VVVVVVVLLRE").change(), "-j");
  EXPECT_EQ(Lineup("VVVVVVVLOeE").change(), "+k");
  EXPECT_EQ(Lineup("VOO").change(), "");
}

TEST(WorkerRoles, a_dead_replica_is_replaced_only_if_voters_are_missing) {
  EXPECT_EQ(Lineup("VVVVVVVllE").change(), "");
  EXPECT_EQ(Lineup("vVVVVVVllE").change(), "+j-h");
  EXPECT_EQ(Lineup("vvvVVVVLLE").change(), "") << "voters become learners first";
  EXPECT_EQ(Lineup("VVVVVVlllO").change(), "");
}

TEST(WorkerRoles, a_new_replica_comes_from_the_zone_with_the_fewest) {
  Lineup lineup("VVVEE");
  lineup.members["e"].zone = "west";
  EXPECT_EQ(lineup.change(), "+e");
}

TEST(WorkerRoles, the_tenth_node_joins_as_an_worker) {
  Member joining;
  joining.name = "new";
  EXPECT_FALSE(with_joining_role(joining, Lineup("VVVVVLLLOO").members).worker);
  EXPECT_TRUE(with_joining_role(joining, Lineup("VVVVVVVLl").members).worker);
  joining.name = "a";
  EXPECT_FALSE(with_joining_role(joining, Lineup("VVVVVVVLL").members).worker) << "it returns";
}

TEST(WorkerRoles, the_upstream_is_a_live_replica_of_the_same_zone_if_possible) {
  auto members = Lineup("VVvEE").members;
  for (const char* name : {"b", "c", "d", "e"}) members[name].zone = "west";
  EXPECT_EQ(choose_upstream(members, members["e"], {"a", "b", "c", "d"}), "b");
  EXPECT_EQ(choose_upstream(members, members["e"], {"a", "c", "d"}), "a");
  EXPECT_EQ(choose_upstream(members, members["e"], {"c", "d"}), "c");
  EXPECT_EQ(choose_upstream(members, members["e"], {"d"}), "");
}

TEST(WorkerRoles, a_death_needs_no_confirmation_by_workers) {
  Observations seen;
  seen["b"]["a"] = {PeerHealth::alive, {}};
  seen["c"]["a"] = {PeerHealth::refused, {}};
  const Lineup lineup("VOO");
  EXPECT_EQ(decide_deaths(lineup.members, seen, {"a", lineup.group}, MonoTime(10s)).dead,
            std::vector<NodeName>{"c"});
}

TEST(WorkerMessages, entries_must_continue_the_state) {
  ChangesAnswer answer;
  for (uint64_t index : {8, 9}) answer.entries.push_back({{1}, {index}, {}, Bytes::copy("entry")});
  EXPECT_TRUE(check_continues(answer, {7}).ok());
  EXPECT_FALSE(check_continues(answer, {6}).ok());
  answer.entries[1].index = {10};
  EXPECT_FALSE(check_continues(answer, {7}).ok());
}

TEST(WorkerMessages, a_relayed_request_takes_the_connection_of_the_request_itself) {
  EXPECT_EQ(lane_of(Relay{"a", ListActors{}}), LinkClass::bulk);
  EXPECT_EQ(lane_of(Relay{"a", GetNodeStatus{}}), LinkClass::control);
}

}  // namespace
}  // namespace shoal::cluster
