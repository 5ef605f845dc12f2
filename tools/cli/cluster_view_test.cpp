#include "tools/cli/cluster_view.hpp"

#include <gtest/gtest.h>

namespace shoal::cli {
namespace {

TEST(ClusterView, lists_the_controllers_of_each_node_in_lines_of_limited_length) {
  std::vector<client::Peer> peers(3);
  EXPECT_EQ(controllers_table(peers), "");
  const std::string long_name(88, 'x');
  peers[0].name = "n1";
  peers[0].controllers = {"job-0", long_name};
  peers[1].name = "n2";
  peers[2].name = "worker-3";
  peers[2].controllers = {"deployment-0", "scheduler"};
  EXPECT_EQ(controllers_table(peers), "\nNODE      CONTROLLERS\nn1        job-0\n          " +
                                          long_name + "\nworker-3  deployment-0 scheduler\n");
}

TEST(ClusterView, advises_a_promotion_while_too_few_replicas_work) {
  const auto advice = [](const std::vector<std::string>& roles) {
    std::vector<client::Peer> peers;
    for (const auto& role : roles)
      peers.push_back(
          {.name = "n" + std::to_string(peers.size() + 1), .role = role, .health = "Healthy"});
    return promotion_advice(peers);
  };
  EXPECT_EQ(advice({"Leader", "Voter", "Dead", "Worker"}),
            "Warning: 2 of 3 wanted replicas work; add one with `shoal node promote n4`\n");
  EXPECT_EQ(advice({"Leader", "Voter", "Voter", "Worker"}), "");
  EXPECT_EQ(advice({"Leader", "Voter", "Witness", "Worker"}), "");
  EXPECT_EQ(advice({"Leader", "Voter", "Dead"}), "");
}

}  // namespace
}  // namespace shoal::cli
