// Tests of the simulator itself.

#include <gtest/gtest.h>

#include "cluster-tests/sim/harness/run.hpp"
#include "cluster-tests/sim/harness/sim_cluster.hpp"
#include "schema/actor/context.hpp"
#include "schema/base/invariant.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::sim {
namespace {

// The trace differs if anything depends on memory addresses, threads, the real clock or the order
// of an unordered container.
TEST(Simulator, the_same_seed_gives_the_same_run) {
  auto first = run_seed({.seed = 7});
  auto other = run_seed({.seed = 8});
  // Logging must not change a run.
  size_t lines = 0;
  const LogListener listener([&](std::string_view) { ++lines; }, LogLevel::debug);
  auto again = run_seed({.seed = 7});
  EXPECT_GT(lines, first.api_answers);
  EXPECT_EQ(first.trace_hash, again.trace_hash);
  EXPECT_EQ(first.operations, again.operations);
  EXPECT_EQ(first.api_answers, again.api_answers);
  EXPECT_EQ(first.api_events, again.api_events);
  EXPECT_EQ(first.simulated, again.simulated);
  EXPECT_NE(first.trace_hash, other.trace_hash);
}

TEST(Simulator, a_plan_of_faults_is_a_function_of_its_seed) {
  std::string one, same, another;
  for (const auto& fault : plan_faults(Random(3), {})) one += print(fault) + "\n";
  for (const auto& fault : plan_faults(Random(3), {})) same += print(fault) + "\n";
  for (const auto& fault : plan_faults(Random(4), {})) another += print(fault) + "\n";
  EXPECT_EQ(one, same);
  EXPECT_NE(one, another);
}

TEST(Simulator, a_broken_invariant_is_a_violation_although_the_actor_recovers) {
  SimCluster cluster(1, 3, 0, 0);
  cluster.start();
  cluster.run_for(10ms);
  SimNode& node = cluster.node(0);
  const auto proposer = [&] { return node.system().find("n1/proposer").value(); };
  const auto runs_as = [&](uint64_t generation) {
    return cluster.run_until(5s, [&] { return proposer().generation == generation; });
  };
  ASSERT_TRUE(runs_as(1));
  ASSERT_TRUE(node.system().kill("n1/proposer").ok());
  ASSERT_TRUE(runs_as(2));
  EXPECT_TRUE(cluster.violations().empty());

  Reentry(node.proposer().mailbox(), 2).post([] { SHOAL_INVARIANT(false, "it is planted"); });
  ASSERT_TRUE(runs_as(3));
  ASSERT_EQ(cluster.violations().all().size(), 1u);
  EXPECT_EQ(cluster.violations().all()[0].checker, "invariants_hold");
  EXPECT_EQ(cluster.violations().all()[0].what, "n1/proposer: " + proposer().last_crash->reason);
}

TEST(Simulator, a_change_of_voters_that_cannot_commit_takes_the_majority_away) {
  SimCluster cluster(1, 3, 0, 0);
  cluster.start();
  ASSERT_TRUE(cluster.run_until(
      5s, [&] { return cluster.converged() && cluster.leader()->store().applied() > LogIndex{}; }));
  SimNode& leader = *cluster.leader();
  std::vector<SimNode*> followers;
  for (size_t i = 0; i < cluster.size(); ++i)
    if (&cluster.node(i) != &leader) followers.push_back(&cluster.node(i));
  const auto runs = [&](size_t i) { return !cluster.node(i).paused(); };
  followers[0]->pause(2s);
  EXPECT_TRUE(cluster.is_majority(runs));

  const raft::ConfChange demotion{
      raft::Transition::joint_implicit, {{raft::ChangeKind::add_learner, followers[1]->id()}}, {}};
  leader.raft().send_unbounded(replica::ChangeMembers{demotion, {}});
  ASSERT_TRUE(leader.status().membership.joint());
  cluster.run_for(1s);
  EXPECT_FALSE(cluster.leader());
  EXPECT_FALSE(cluster.is_majority(runs));
  cluster.run_for(2s);
  EXPECT_TRUE(cluster.is_majority(runs));
}

// A simulated node runs the table of services of shoald, except for the rows that need a real
// machine.
TEST(Wiring, a_simulated_node_has_the_actors_of_shoald_that_need_no_real_machine) {
  SimCluster cluster(1, 3, 0, 0);
  cluster.start();
  cluster.run_for(10ms);
  const auto runs = [&](const std::string& path) {
    return cluster.node(0).system().find("n1/" + path).has_value();
  };
  for (const char* path : {"raft", "proposer", "cluster/placement", "api/queues", "cache", "scrub",
                           "controllers", "scheduler", "agent"})
    EXPECT_TRUE(runs(path)) << path;
  for (const char* path : {"upstream", "certificates", "keys", "guard", "webhooks", "machine"})
    EXPECT_FALSE(runs(path)) << path;
}

}  // namespace
}  // namespace shoal::sim
