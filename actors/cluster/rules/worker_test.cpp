#include <gtest/gtest.h>

#include "actors/cluster/rules/death.hpp"
#include "actors/cluster/rules/peer_messages.hpp"
#include "actors/cluster/rules/worker_answers.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "storage/store/testing.hpp"

namespace shoal::cluster {
namespace {

// One letter for each of the nodes a, b, c, ...: V voter, L learner, R replica outside the Raft
// group, E worker. Nodes with a small letter are dead.
struct Lineup {
  explicit Lineup(std::string_view letters) {
    for (const char letter : letters) {
      const int role = std::toupper(letter);
      Member member;
      member.name = std::string(1, static_cast<char>('a' + members.size()));
      member.id = {members.size() + 1};
      member.dead = role != letter;
      member.worker = role == 'E';
      member.host = "10.0.0." + std::to_string(member.id.value);
      member.port = 7443;
      member.pod_cidr = "10.244." + std::to_string(member.id.value) + ".0/24";
      if (role == 'V') group.voters.push_back(member.id);
      if (role == 'L') group.learners.push_back(member.id);
      members[member.name] = member;
    }
  }
  Members members;
  raft::Membership group;
};

TEST(WorkerRoles, a_live_worker_is_promoted_while_there_is_room) {
  const auto code = [](std::string_view letters, const NodeName& name) {
    return promoted(Lineup(letters).members, name).status().code();
  };
  EXPECT_EQ(code("VVVVVVVLlE", "j"), Code::conflict);
  EXPECT_EQ(code("Ve", "b"), Code::conflict);
  EXPECT_EQ(code("VE", "c"), Code::not_found);
  const auto members = Lineup("VE").members;
  EXPECT_EQ(*promoted(members, "a"), members.at("a"));
  EXPECT_TRUE(promoted(members, "b")->has_replica());
  EXPECT_EQ(promoted(members, "b")->role_changes, 1u);
}

TEST(WorkerRoles, a_worker_moves_only_to_a_free_address) {
  const auto members = Lineup("VEeE").members;
  const auto move = [&](const char* host, uint16_t port, const char* api = "") {
    const Member wanted{.host = host, .port = port, .api = api};
    return updated_worker(members.at("d"), wanted, members, 0).status().code();
  };
  EXPECT_EQ(move("10.0.0.9", 7443, "10.0.0.9:6443"), Code::ok);
  EXPECT_EQ(move("10.0.0.1", 1), Code::conflict) << "the host of a replica";
  EXPECT_EQ(move("10.0.0.2", 7443), Code::conflict);
  EXPECT_EQ(move("10.0.0.2", 7444), Code::conflict) << "the host of a live worker";
  EXPECT_EQ(move("10.0.0.3", 7443), Code::ok) << "its worker is dead";
  EXPECT_EQ(move("10.244.2.5", 7443), Code::conflict) << "a pod of another node";
  EXPECT_EQ(move("10.0.0.9", 7443, "10.0.0.1:6443"), Code::forbidden);
  EXPECT_EQ(move("example.com", 7443), Code::forbidden);
}

TEST(WorkerRoles, a_worker_behind_nat_keeps_its_address_and_its_role) {
  auto members = Lineup("VE").members;
  members.at("b").behind_nat = true;
  members.at("b").host = "10.244.2.0";
  const Member wanted{.host = "10.0.0.1", .port = 7443};
  EXPECT_EQ(updated_worker(members.at("b"), wanted, members, 0)->host, "10.244.2.0");
  EXPECT_EQ(promoted(members, "b").status().code(), Code::conflict);
}

TEST(WorkerRoles, a_worker_cannot_take_the_tunnel_key_of_another_node) {
  auto members = Lineup("VE").members;
  members.at("a").tunnel_key = std::string(tunnel_key_bytes, 'a');
  Member wanted = members.at("b");
  wanted.tunnel_key = members.at("a").tunnel_key;
  EXPECT_EQ(updated_worker(members.at("b"), wanted, members, 0).status().code(), Code::conflict);
  wanted.tunnel_key[0] = 'b';
  EXPECT_EQ(updated_worker(members.at("b"), wanted, members, 0)->tunnel_key, wanted.tunnel_key);
}

TEST(WorkerRoles, a_worker_represents_the_simulated_nodes_that_it_was_granted) {
  auto members = Lineup("VE").members;
  Member wanted = members.at("b");
  wanted.simulated_nodes = 100;
  const Member worker = *updated_worker(members.at("b"), wanted, members, 2);
  EXPECT_EQ(represented_nodes(worker), (std::vector<NodeName>{"b", "b-sim-0", "b-sim-1"}));
  for (const auto& name : represented_nodes(worker)) EXPECT_TRUE(represents(worker, name));
  for (const char* name : {"", "a", "b-sim-2", "b-sim-01", "b-sim-", "b-sim--1", "a-sim-0",
                           "b-sim-0-sim-0", "b-sim-4294967296"})
    EXPECT_FALSE(represents(worker, name)) << name;
  EXPECT_EQ(updated_worker(worker, wanted, members, 0)->simulated_nodes, 2u);
}

TEST(WorkerAnswers, say_nothing_about_other_nodes) {
  const Member worker = Lineup("VE").members.at("b");
  const store::Snapshot state;
  NodeStatus status{MemberId{1}, "Leader"};
  status.unheard = {{"a", PeerHealth::refused}};
  confine(status, worker, state);
  EXPECT_TRUE(status.role == "Worker" && status.member == worker.id && status.unheard.empty());
  RaftReport report{"a", MemberId{1}, raft::RaftStatus()};
  report.level.emplace();
  confine(report, worker, state);
  EXPECT_TRUE(report.node == "b" && !report.raft && !report.level);
  std::vector<ActorRow> actors{{"a/raft"}, {"b/agent"}, {"bb/agent"}};
  confine(actors, worker, state);
  ASSERT_EQ(actors.size(), 1u);
  EXPECT_EQ(actors[0].path, "b/agent");
}

TEST(WorkerAnswers, of_a_witness_show_the_role_of_its_record) {
  const Member witness{.name = "w", .id = MemberId{9}, .witness = true};
  const store::Snapshot state;
  NodeStatus status{MemberId{1}, "Leader"};
  status.unheard = {{"a", PeerHealth::refused}};
  confine(status, witness, state);
  EXPECT_TRUE(status.role == "Witness" && status.member == witness.id);
  EXPECT_EQ(status.unheard.size(), 1u);
  RaftReport report{"a", MemberId{1}, raft::RaftStatus()};
  report.raft->role = raft::Role::leader;
  report.raft->membership.voters = {witness.id};
  confine(report, witness, state);
  EXPECT_TRUE(report.node == "w" && report.raft->role == raft::Role::follower);
  EXPECT_TRUE(report.raft->membership.is_witness(witness.id));
}

TEST(WorkerAnswers, have_samples_only_of_its_own_pods) {
  log::Transaction pods;
  pods.origin = {"node/a", 1};
  pods.sequence = {1};
  pods.records = {log::record::OriginOpen{"node/a", 1}};
  for (const std::string node : {"a", "b"})
    pods.writes.push_back({.key = "/pods/default/" + node,
                           .uid = "on-" + node,
                           .indexes = {{"node", node}},
                           .body = Bytes::copy("pod")});
  store::Store store;
  (void)store.apply({1}, {1}, store::testing::entry_of({pods}, 1));
  usage::Samples samples{{"on-a", {}}, {"on-b", {}}, {"unknown", {}}};
  confine(samples, Lineup("VE").members.at("b"), store.snapshot());
  EXPECT_EQ(samples, (usage::Samples{{"on-b", {}}}));
}

TEST(WorkerRoles, the_tenth_node_joins_as_a_worker) {
  Member joining;
  joining.name = "new";
  EXPECT_FALSE(with_joining_role(joining, Lineup("VVVVVLLLEE").members).worker);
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
  const Lineup lineup("VEE");
  EXPECT_EQ(decide_deaths(lineup.members, seen, {"a", lineup.group}, MonoTime(10s)).dead,
            std::vector<NodeName>{"c"});
}

}  // namespace
}  // namespace shoal::cluster
