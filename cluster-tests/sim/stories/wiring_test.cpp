// A simulated node runs the table of services of shoald, except for the rows that need a real
// machine.

#include <gtest/gtest.h>

#include "cluster-tests/sim/harness/sim_cluster.hpp"

namespace shoal::sim {
namespace {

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
