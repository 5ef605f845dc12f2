// Runs each fault that once broke failover or recovery on its own, with all checkers.

#include <gtest/gtest.h>

#include "actors/cluster/rules/dead_node.hpp"
#include "cluster-tests/sim/harness/run.hpp"

namespace shoal::sim {
namespace {

void expect_survived(FaultKind kind, Duration lasting, uint64_t random_bits = 1) {
  const auto report = run_seed({.nodes = 3, .plan = {{{10s, kind, random_bits, lasting}}}});
  EXPECT_TRUE(report.faults.contains(std::string(fault_name(kind))));
  for (const auto& violation : report.violations)
    ADD_FAILURE() << violation.checker << ": " << violation.what;
}

TEST(Survives, a_paused_leader) {
  expect_survived(FaultKind::pause_leader, 2s);
}

TEST(Survives, a_follower_whose_disk_hangs) {
  expect_survived(FaultKind::hung_follower, 20s);
}

TEST(Survives, ports_of_a_switch_that_return_one_by_one) {
  expect_survived(FaultKind::switch_ports, 20s);
}

TEST(Survives, a_power_cut_with_late_nodes) {
  expect_survived(FaultKind::power_cut, 15s);
}

TEST(Survives, a_restore_on_a_machine_with_another_name) {
  expect_survived(FaultKind::restore, 0s, 64);
}

TEST(Survives, a_recovery_from_one_node) {
  expect_survived(FaultKind::recover, 0s);
}

// No survivor was paused or cut off, so their observations count at once.
TEST(Verdict, about_a_killed_leader_takes_less_than_a_second) {
  for (const size_t nodes : {3, 5}) {
    SimCluster sim(1, nodes);
    Administrator administrator(sim);
    sim.start();
    administrator.register_members();
    sim.run_for(5s);
    SimNode& killed = *sim.leader();
    killed.end();
    EXPECT_TRUE(sim.run_until(1s, [&] {
      return sim.leader() && sim.leader()->cluster().members().at(killed.name()).dead;
    })) << sim.describe();
  }
}

TEST(Verdict, about_a_node_that_loses_only_the_leader_needs_no_write_of_a_client) {
  SimCluster sim(1, 3);
  Administrator administrator(sim);
  sim.start();
  administrator.register_members();
  sim.run_for(5s);
  SimNode& leader = *sim.leader();
  const auto name = sim.node(&leader == &sim.node(0) ? 1 : 0).name();
  sim.network().set_blocked(leader.name(), name, true);
  sim.network().set_blocked(name, leader.name(), true);
  EXPECT_TRUE(sim.run_until(8s, [&] { return leader.cluster().members().at(name).stalled; }))
      << sim.describe();
}

// Each correction of the Node raises its epoch, and takes its pods out of their endpoints again.
TEST(Verdict, about_a_flapping_node_is_not_contradicted_by_its_agent) {
  SimCluster sim(1, 3);
  Administrator administrator(sim);
  sim.start();
  administrator.register_members();
  sim.run_for(5s);
  SimNode& leader = *sim.leader();
  SimNode& flapping = sim.node(&leader == &sim.node(0) ? 1 : 0);
  const auto is_back = [&] {
    const auto view = sim.newest_view();
    return view && !cluster::is_declared_dead(*view->get<core::Node>("", flapping.name()));
  };
  ASSERT_TRUE(sim.run_until(5s, [&] {
    const auto view = sim.newest_view();
    return view && view->get<core::Node>("", flapping.name());
  }));
  for (int round = 0; round < 3; ++round) {
    flapping.pause(2s);
    sim.run_for(5s);
  }
  EXPECT_FALSE(sim.run_until(4s, is_back));
  EXPECT_TRUE(sim.run_until(5s, is_back)) << sim.describe();
}

TEST(Verdict, about_a_flapping_node_stays_until_it_is_stable) {
  SimCluster sim(1, 3);
  Administrator administrator(sim);
  sim.start();
  administrator.register_members();
  sim.run_for(5s);
  SimNode& leader = *sim.leader();
  SimNode& flapping = sim.node(&leader == &sim.node(0) ? 1 : 0);
  const auto is_dead = [&] { return leader.cluster().members().at(flapping.name()).dead; };
  int returns = 0;
  for (int round = 0; round < 8; ++round) {
    flapping.pause(2s);
    sim.run_for(2s);
    EXPECT_TRUE(is_dead()) << round;
    sim.run_for(3s);
    returns += !is_dead();
  }
  EXPECT_EQ(returns, 2);
  flapping.pause(500ms);  // too short for a verdict, so it does not delay the return
  EXPECT_TRUE(sim.run_until(8s, [&] { return !is_dead(); }));
  sim.run_for(11s);
  flapping.pause(2s);
  sim.run_for(3s);
  EXPECT_FALSE(is_dead());
}

}  // namespace
}  // namespace shoal::sim
