#include "tools/cli/cluster_view.hpp"

#include <gtest/gtest.h>

namespace shoal::cli {
namespace {

TEST(ClusterView, lists_the_controllers_of_each_node_in_lines_of_limited_length) {
  std::vector<local::Peer> peers(3);
  EXPECT_EQ(controllers_table(peers), "");
  const std::string long_name(88, 'x');
  peers[0].name = "n1";
  peers[0].controllers = {"job-0", long_name};
  peers[1].name = "n2";
  peers[2].name = "worker-3";
  peers[2].controllers = {"deployment-0", "scheduler"};
  EXPECT_EQ(controllers_table(peers), "\nNODE     CONTROLLERS\nn1       job-0\n         " +
                                          long_name + "\nworker-3 deployment-0 scheduler\n");
}

}  // namespace
}  // namespace shoal::cli
