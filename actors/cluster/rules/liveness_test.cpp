// Tests which members are declared dead or stalled, and how their Node objects are updated.

#include <gtest/gtest.h>

#include <sstream>

#include "actors/cluster/rules/dead_node.hpp"
#include "actors/cluster/rules/death.hpp"
#include "actors/cluster/rules/node_liveness.hpp"
#include "actors/cluster/rules/placement.hpp"
#include "actors/cluster/rules/planned_restart.hpp"
#include "actors/cluster/rules/stall.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/store/testing.hpp"

namespace shoal::cluster {
namespace {

// Parses "1 2! 3? 4e": members named n1 and so on. "!" is dead, "?" stalled, "e" a worker.
Members roster(const std::string& text) {
  Members out;
  std::istringstream in(text);
  for (std::string word; in >> word;) {
    Member member;
    member.id = {std::stoul(word)};
    member.name = "n" + std::to_string(member.id.value);
    member.dead = word.back() == '!';
    member.stalled = word.back() == '?';
    member.worker = word.back() == 'e';
    out.emplace(member.name, member);
  }
  return out;
}

// The times of the tests begin a minute after the nodes have started.
MonoTime at_ms(int ms) {
  return MonoTime(1min + std::chrono::milliseconds(ms));
}

// All members vote and have heard each other for long. n1 leads.
struct Mesh {
  explicit Mesh(const std::string& text) : members(roster(text)) {
    for (const auto& [name, member] : members) {
      leader.group.voters.push_back(member.id);
      for (const auto& [observer, other] : members)
        if (observer != name) seen[name][observer] = {PeerHealth::alive, MonoTime(1s)};
    }
  }
  void link(int a, int b, PeerHealth health, int ms) {
    const auto one = "n" + std::to_string(a), other = "n" + std::to_string(b);
    seen[one][other] = seen[other][one] = {health, at_ms(ms)};
  }
  void all_links(int of, PeerHealth health, int ms) {
    for (int other = 1; other <= static_cast<int>(members.size()); ++other)
      if (other != of) link(of, other, health, ms);
  }
  std::string verdict(int ms) const {
    const auto v = decide_deaths(members, seen, leader, at_ms(ms));
    std::string out = v.disputed ? "disputed;" : "";
    for (const auto& name : v.dead) out += "dead " + name + ";";
    for (const auto& name : v.back) out += "back " + name + ";";
    if (v.ask_again) out += "ask at " + std::to_string((*v.ask_again - at_ms(0)) / 1ms);
    return out;
  }
  Members members;
  Observations seen;
  ObservingLeader leader{"n1", {}, MonoTime(1s)};
};

TEST(Death, a_refused_node_is_dead_after_the_grace_of_a_restart) {
  Mesh mesh("1 2 3");
  mesh.all_links(3, PeerHealth::refused, 1000);
  EXPECT_EQ(mesh.verdict(1100), "ask at 1700");
  EXPECT_EQ(mesh.verdict(1700), "dead n3;");
}

TEST(Death, a_planned_restart_delays_the_verdict_only_while_the_machine_answers) {
  Mesh mesh("1 2 3");
  const auto decide = [&](int ms) {
    return decide_deaths(mesh.members, mesh.seen, mesh.leader, at_ms(ms),
                         {.planned_restarts = {{"n3", 60s}}});
  };
  mesh.all_links(3, PeerHealth::refused, 1000);
  EXPECT_TRUE(decide(60999).dead.empty());
  EXPECT_TRUE(decide(60999).suspected.empty());
  EXPECT_EQ(decide(61000).dead.size(), 1u);
  mesh.all_links(3, PeerHealth::silent, 5000);
  EXPECT_EQ(decide(6200).dead.size(), 1u);
}

TEST(PlannedRestarts, an_announcement_expires_unless_its_value_changes) {
  PlannedRestarts restarts;
  const auto is_valid = [&](const std::string& value, int seconds) {
    const auto plans = restarts.decide({{"n3", value}}, at_ms(1000 * seconds));
    EXPECT_EQ(plans.valid.size() + plans.expired.size(), 1u);
    return plans.valid.contains("n3");
  };
  EXPECT_TRUE(is_valid("60", 0));
  EXPECT_TRUE(is_valid("60", 59));
  EXPECT_FALSE(is_valid("60", 60));
  EXPECT_TRUE(is_valid("60 again", 61));
  EXPECT_FALSE(is_valid("60 again", 121));
  restarts.decide({}, at_ms(122'000));
  EXPECT_TRUE(is_valid("60 again", 123));
  EXPECT_FALSE(is_valid("soon", 124));
  EXPECT_TRUE(is_valid("99999", 200));
  EXPECT_FALSE(is_valid("99999", 200 + 1800));
}

TEST(Death, one_broken_link_does_not_make_a_node_dead) {
  Mesh mesh("1 2 3");
  mesh.link(1, 3, PeerHealth::silent, 1000);
  EXPECT_EQ(mesh.verdict(9000), "disputed;");
}

TEST(Death, the_leader_decides_alone_if_there_is_no_other_observer) {
  Mesh mesh("1 2");
  mesh.leader.group.voters.pop_back();
  mesh.link(1, 2, PeerHealth::silent, 1000);
  EXPECT_EQ(mesh.verdict(2199), "ask at 2200");
  EXPECT_EQ(mesh.verdict(2200), "dead n2;");
  mesh.members.at("n2").dead = true;
  mesh.link(1, 2, PeerHealth::alive, 2300);
  EXPECT_EQ(mesh.verdict(2400), "back n2;");
}

TEST(Death, a_leader_without_a_majority_declares_no_node_dead) {
  Mesh mesh("1 2 3");
  mesh.all_links(1, PeerHealth::silent, 0);
  EXPECT_EQ(mesh.verdict(9000), "");
}

TEST(Death, silence_during_a_pause_of_the_leader_does_not_count) {
  Mesh mesh("1 2");
  mesh.leader.group.voters.pop_back();
  mesh.link(1, 2, PeerHealth::silent, 0);
  mesh.leader.running_since = at_ms(5000);
  EXPECT_EQ(mesh.verdict(5000), "ask at 7000");
  EXPECT_EQ(mesh.verdict(7000), "dead n2;");
}

TEST(Death, a_worker_that_is_joining_has_a_minute_to_listen) {
  Mesh mesh("1 2 3");
  mesh.all_links(3, PeerHealth::refused, 1000);
  const auto decide = [&](int ms) {
    return decide_deaths(mesh.members, mesh.seen, mesh.leader, at_ms(ms), {.joining = {"n3"}});
  };
  EXPECT_TRUE(decide(60999).dead.empty());
  EXPECT_TRUE(decide(60999).suspected.contains("n3")) << "so it is not declared stalled either";
  EXPECT_EQ(decide(61000).dead.size(), 1u);
}

TEST(Death, the_grace_period_restarts_when_a_majority_is_heard_again) {
  Mesh mesh("1 2 3 4 5");
  for (int node = 1; node <= 5; ++node) mesh.all_links(node, PeerHealth::silent, 0);
  mesh.link(1, 2, PeerHealth::alive, 8000);
  EXPECT_EQ(mesh.verdict(8900), "");
  mesh.link(1, 3, PeerHealth::alive, 9000);
  mesh.link(2, 3, PeerHealth::alive, 9000);
  EXPECT_EQ(mesh.verdict(9100), "ask at 11000");
  for (int other = 1; other <= 3; ++other) mesh.link(4, other, PeerHealth::alive, 10'000);
  EXPECT_EQ(mesh.verdict(11'000), "dead n5;");
}

TEST(Death, a_follower_that_was_paused_or_hears_no_majority_confirms_nothing) {
  Mesh mesh("1 2 3 4 5");
  mesh.link(1, 5, PeerHealth::silent, 0);
  mesh.all_links(2, PeerHealth::silent, 3000);
  mesh.link(1, 2, PeerHealth::alive, 5000);
  EXPECT_EQ(mesh.verdict(9000), "disputed;");
  mesh.link(2, 3, PeerHealth::alive, 9000);
  EXPECT_EQ(mesh.verdict(9100), "ask at 11000");
  mesh.link(2, 5, PeerHealth::alive, 10'000);
  EXPECT_EQ(mesh.verdict(11'000), "disputed;");
}

TEST(Death, a_leader_revokes_a_verdict_about_itself) {
  EXPECT_EQ(Mesh("1! 2 3").verdict(0), "back n1;");
}

// Plays the rounds of a leader. Members apply what is committed, except those in `hanging`.
struct Rounds {
  explicit Rounds(const std::string& text) : members(roster(text)) {}
  // Returns the changes of records, each with the time since the call.
  std::string run(int ms, bool writes = true) {
    std::string changes;
    for (int passed = 200; passed <= ms; passed += 200) {
      const MonoTime now = at_ms(now_ms += 200);
      detector.note_committed({committed += writes}, now);
      const auto verdict = detector.decide(members, suspected, now);
      for (const auto& name : verdict.ask) {
        if (!hanging.contains(name))
          applied[name] = slow.contains(name) ? applied[name] + 1 : committed;
        detector.note_applied(name, {applied[name]}, now);
        ++asked;
      }
      const auto set = [&](const NodeName& name, bool stalled) {
        if (members.at(name).stalled != stalled) {
          members.at(name).stalled = stalled;
          changes +=
              name + (stalled ? " stalls at " : " recovers at ") + std::to_string(passed) + ";";
        }
      };
      for (const auto& name : verdict.stalled) set(name, true);
      for (const auto& name : verdict.recovered) set(name, false);
    }
    return changes;
  }
  Members members;
  StallDetector detector;
  std::set<NodeName> hanging, slow, suspected;
  std::map<NodeName, uint64_t> applied;
  uint64_t committed = 1;
  int now_ms = 0, asked = 0;
};

TEST(Stall, an_idle_or_busy_cluster_has_no_stalls_and_an_idle_one_is_not_polled) {
  Rounds rounds("1 2 3 4e");
  EXPECT_EQ(rounds.run(20'000), "");
  EXPECT_EQ(rounds.run(2000, false), "");
  rounds.asked = 0;
  EXPECT_EQ(rounds.run(60'000, false), "");
  EXPECT_EQ(rounds.asked, 0);
  EXPECT_EQ(rounds.run(20'000), "");
}

TEST(Stall, a_replica_without_progress_is_stalled_and_waits_longer_after_a_relapse) {
  Rounds rounds("1 2 3");
  rounds.run(2000, false);
  rounds.hanging = {"n2"};
  EXPECT_EQ(rounds.run(3000), "n2 stalls at 1400;");
  rounds.hanging = {};
  EXPECT_EQ(rounds.run(5000, false), "n2 recovers at 3400;");
  rounds.hanging = {"n2"};
  EXPECT_EQ(rounds.run(3000), "n2 stalls at 1400;");
  rounds.hanging = {};
  EXPECT_EQ(rounds.run(9000, false), "n2 recovers at 6400;");
}

TEST(Stall, a_worker_gets_time_to_change_its_upstream_and_a_slow_replica_to_catch_up) {
  Rounds rounds("1 2 3 4e");
  rounds.run(2000, false);
  rounds.slow = {"n2"};
  rounds.hanging = {"n4"};
  rounds.committed += 1000;
  EXPECT_EQ(rounds.run(9000), "n2 stalls at 5200;n4 stalls at 8200;");
  rounds.hanging = {};
  EXPECT_NE(rounds.run(5000).find("n4 recovers"), std::string::npos);
}

TEST(Stall, a_worker_is_asked_seldom_and_may_restart) {
  Rounds busy("1"), rounds("1 2e");
  busy.run(40'000);
  EXPECT_EQ(rounds.run(40'000), "");
  EXPECT_LE(rounds.asked - busy.asked, 10);
  rounds.hanging = {"n2"};
  rounds.applied["n2"] = 0;
  EXPECT_EQ(rounds.run(5000), "") << "it has no state yet";
  rounds.hanging = {};
  EXPECT_EQ(rounds.run(20'000), "");
}

TEST(Stall, no_member_is_stalled_unless_another_replica_keeps_up) {
  Rounds rounds("1 2 3");
  rounds.run(2000, false);
  rounds.hanging = {"n1", "n2", "n3"};
  EXPECT_EQ(rounds.run(20'000), "");
}

TEST(Stall, no_worker_is_stalled_while_most_workers_are_late) {
  Rounds rounds("1 2e 3e 4e 5e");
  rounds.run(2000, false);
  rounds.hanging = {"n2", "n3", "n4"};
  EXPECT_EQ(rounds.run(30'000), "");
  rounds.hanging = {"n2"};
  EXPECT_EQ(rounds.run(8000), "") << "the last ones get time to catch up";
  const std::string verdicts = rounds.run(5000);
  EXPECT_TRUE(verdicts.starts_with("n2 stalls")) << verdicts;
  EXPECT_EQ(std::ranges::count(verdicts, ';'), 1) << verdicts;
}

TEST(Stall, workers_that_stand_still_for_a_minute_are_stalled_also_if_they_are_most) {
  Rounds rounds("1 2e 3e 4e 5e");
  rounds.run(2000, false);
  rounds.hanging = {"n2", "n3", "n4"};
  EXPECT_EQ(std::ranges::count(rounds.run(70'000), ';'), 3);
}

TEST(Stall, slow_workers_stay_spared_after_frozen_ones_were_declared_stalled) {
  Rounds rounds("1 2e 3e 4e 5e 6e 7e 8e 9e");
  rounds.run(2000, false);
  rounds.hanging = {"n2", "n3"};
  rounds.slow = {"n4", "n5", "n6"};
  const std::string verdicts = rounds.run(100'000);
  EXPECT_EQ(std::ranges::count(verdicts, ';'), 2) << verdicts;
}

TEST(Stall, workers_do_not_stand_still_while_the_cluster_is_idle) {
  Rounds rounds("1 2e 3e 4e 5e");
  rounds.run(2000);
  rounds.run(70'000, false);
  rounds.hanging = {"n2", "n3", "n4"};
  EXPECT_EQ(rounds.run(30'000), "");
}

TEST(Stall, the_last_worker_gets_time_after_an_overload_in_which_no_replica_has_kept_up) {
  Rounds rounds("1 2e 3e 4e 5e");
  rounds.run(2000, false);
  rounds.hanging = {"n1", "n2", "n3", "n4", "n5"};
  EXPECT_EQ(rounds.run(20'000), "");
  rounds.hanging = {"n1", "n2"};
  EXPECT_EQ(rounds.run(1000), "");
  rounds.hanging = {"n2"};
  EXPECT_EQ(rounds.run(7000), "");
  EXPECT_TRUE(rounds.run(5000).starts_with("n2 stalls"));
}

TEST(Stall, a_member_that_is_not_heard_gets_time_to_catch_up) {
  Rounds rounds("1 2 3");
  rounds.run(2000, false);
  rounds.hanging = rounds.suspected = {"n2"};
  EXPECT_EQ(rounds.run(2000), "");
  rounds.hanging = rounds.suspected = {};
  EXPECT_EQ(rounds.run(5000), "");
}

TEST(Stall, duties_always_have_a_host) {
  EXPECT_EQ(shard_hosts(roster("1 2? 3! 4e")), std::vector<NodeName>{"n1"});
  EXPECT_EQ(shard_hosts(roster("1! 2? 3?")), (std::vector<NodeName>{"n2", "n3"}));
  Rounds rounds("1! 2? 3?");
  rounds.hanging = {"n3"};
  EXPECT_EQ(rounds.run(5000, false), "n2 recovers at 800;");
}

// A store with Nodes. n1, n2 and n3 have been members.
struct NodeStore {
  NodeStore() {
    log::Transaction opening;
    for (const char* name : {"n1", "n2", "n3"})
      opening.records.push_back(log::record::OriginOpen{log::node_origin(name), 1});
    commit(opening);
  }
  void commit(log::Transaction transaction) {
    transaction.origin = {"node/n1", 1};
    transaction.sequence = {store.applied().next().value};
    const auto applied =
        store.apply(store.applied().next(), Term{1}, store::testing::entry_of({transaction}, 1));
    ASSERT_TRUE(applied.outcomes.at(0).outcome.committed());
  }
  void put_ready(const std::string& name, const std::string& host = "",
                 const std::string& range = "") {
    const auto stored = view().get<core::Node>("", name);
    core::Node node = stored ? *stored : core::Node();
    node.metadata.name = node.metadata.uid = name;
    if (!host.empty()) node.metadata.annotations[std::string(hosted_by_annotation)] = host;
    if (!range.empty()) node.spec.podCIDRs = {node.spec.podCIDR = range};
    if (!stored) node.status.conditions.emplace_back().type = "Ready";
    node.status.conditions.front().status = "True";
    const auto& kind = objects::View::kind_of<core::Node>();
    auto encoded = objects::encode(kind, schema::Box::of(std::move(node)));
    log::Transaction transaction;
    transaction.writes.push_back(
        {objects::key_of(kind, "", name), name, 0, {}, {}, encoded.encoding, encoded.body});
    commit(transaction);
  }
  // Returns the number of transactions after which all Nodes agree.
  int reconcile(const std::string& members) { return reconcile(roster(members)); }
  int reconcile(const Members& members) {
    for (int count = 0; count < 100; ++count) {
      const auto outdated = liveness.outdated(view(), members, "n1");
      if (outdated.empty()) return count;
      const auto& [host, nodes] = *outdated.begin();
      commit(correct_nodes(view(), host, nodes, now += 1s, random));
    }
    return -1;
  }
  std::string show(const std::string& name) const {
    const auto node = view().get<core::Node>("", name);
    std::string out;
    for (const auto& each : node->status.conditions) out += each.type + "=" + each.status + " ";
    for (const auto& taint : node->spec.taints)
      out += taint.key.substr(taint.key.find('/') + 1) + " ";
    for (const auto& range : node->spec.podCIDRs) out += range + " ";
    return out + "epoch " + std::to_string(store.snapshot().node_epoch(name).value);
  }
  objects::View view() const { return {store.snapshot(), cache}; }

  store::Store store;
  std::shared_ptr<objects::Cache> cache = std::make_shared<objects::Cache>();
  NodeLiveness liveness;
  WallTime now = wall_from_unix_ns(1'700'000'000'000'000'000);
  Random random{1};
};

TEST(NodeLiveness, the_node_of_a_dead_member_does_not_stay_ready) {
  NodeStore nodes;
  nodes.put_ready("n2");
  EXPECT_EQ(nodes.reconcile("1 2"), 0);
  EXPECT_EQ(nodes.reconcile("1 2!"), 1);
  EXPECT_EQ(nodes.show("n2"), "Ready=Unknown unreachable epoch 1");
  nodes.put_ready("n2");
  EXPECT_EQ(nodes.reconcile("1 2!"), 1);
  EXPECT_EQ(nodes.show("n2"), "Ready=Unknown unreachable epoch 2");
  EXPECT_EQ(nodes.reconcile("1 2"), 0) << "only its agent can say that it is ready";
  nodes.put_ready("n2");
  EXPECT_EQ(nodes.reconcile("1 2"), 1);
  EXPECT_EQ(nodes.show("n2"), "Ready=True epoch 2");
}

TEST(NodeLiveness, a_simulated_node_cannot_name_another_host) {
  NodeStore nodes;
  nodes.put_ready("n2-sim-0", "n1");
  EXPECT_EQ(nodes.reconcile("1 2!"), 1);
  EXPECT_EQ(nodes.show("n2-sim-0"), "Ready=Unknown unreachable epoch 1");
}

TEST(NodeLiveness, nodes_of_a_former_member_are_lost_and_those_of_clients_are_left_alone) {
  NodeStore nodes;
  for (const char* name : {"n1", "n3", "made-by-a-client"}) nodes.put_ready(name);
  for (size_t i = 0; i < liveness_nodes_max; ++i) nodes.put_ready("a-" + std::to_string(i), "n3");
  EXPECT_EQ(nodes.reconcile(""), 0);
  EXPECT_EQ(nodes.reconcile("2"), 2);
  EXPECT_EQ(nodes.show("n3"), "Ready=Unknown unreachable epoch 1");
  EXPECT_EQ(nodes.show("a-99"), "Ready=Unknown unreachable epoch 1");
  EXPECT_EQ(nodes.show("made-by-a-client"), "Ready=True epoch 0");
  EXPECT_EQ(nodes.show("n1"), "Ready=True epoch 0") << "it leads";
}

TEST(NodeLiveness, a_node_never_shows_the_range_of_another_member) {
  NodeStore nodes;
  nodes.put_ready("n2", "", "10.244.1.0/24");
  nodes.put_ready("n3", "", "10.244.2.0/24");
  nodes.put_ready("simulated", "n2", "10.9.0.0/24");
  nodes.put_ready("made-by-a-client", "", "10.8.0.0/24");
  Members members = roster("1 2 3!");
  members.at("n2").pod_cidr = "10.244.1.0/24";
  members.at("n3").pod_cidr = "10.244.2.0/24";
  EXPECT_EQ(nodes.reconcile(members), 1);
  EXPECT_EQ(nodes.show("n3"), "Ready=Unknown unreachable 10.244.2.0/24 epoch 1");
  members.erase("n3");
  members.at("n2").pod_cidr = "10.244.2.0/24";
  EXPECT_EQ(nodes.reconcile(members), 2);
  EXPECT_EQ(nodes.show("n2"), "Ready=True 10.244.2.0/24 epoch 0");
  EXPECT_EQ(nodes.show("n3"), "Ready=Unknown unreachable epoch 2");
  EXPECT_EQ(nodes.show("simulated"), "Ready=True 10.9.0.0/24 epoch 0");
  EXPECT_EQ(nodes.show("made-by-a-client"), "Ready=True 10.8.0.0/24 epoch 0");
}

TEST(NodeLiveness, a_stall_shows_as_a_condition_a_taint_and_an_event) {
  NodeStore nodes;
  nodes.put_ready("n2");
  nodes.put_ready("simulated", "n2");
  EXPECT_EQ(nodes.reconcile("1 2?"), 1);
  EXPECT_EQ(nodes.show("n2"), "Ready=True Stalled=True stalled epoch 0");
  EXPECT_EQ(nodes.show("simulated"), nodes.show("n2"));
  EXPECT_EQ(nodes.reconcile("1 2!"), 1);
  nodes.put_ready("n2");
  EXPECT_EQ(nodes.reconcile("1 2"), 1);
  EXPECT_EQ(nodes.show("n2"), "Ready=True Stalled=False epoch 1");
  std::string events;
  for (const auto& event : nodes.view().list<core::Event>("default"))
    events += event->type + " " + event->reason + " " + event->involvedObject.name + ";";
  EXPECT_EQ(events, "Warning NodeStalled n2;Normal NodeMakesProgress n2;");
}

}  // namespace
}  // namespace shoal::cluster
