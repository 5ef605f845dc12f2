// Runs each fault that once broke failover or recovery on its own, with all checkers.

#include <gtest/gtest.h>

#include "cluster-tests/sim/harness/run.hpp"

namespace shoal::sim {
namespace {

void expect_survived(FaultKind kind, Duration lasting, uint64_t dice = 1) {
  const auto report = run_seed({.nodes = 3, .plan = {{{10s, kind, dice, lasting}}}});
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

}  // namespace
}  // namespace shoal::sim
