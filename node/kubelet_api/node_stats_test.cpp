#include "node/kubelet_api/node_stats.hpp"

#include <gtest/gtest.h>

namespace shoal::kubelet {
namespace {

NodeStats measured_at(Duration time, const Usage& used) {
  NodeStats node{"n1", WallTime(time), MonoTime(time)};
  node.pods["uid"] = {"default", "web", 0, {{"app", {used, "a\"} 1\nforged\\"}}}};
  return node;
}

TEST(NodeStats, the_cpu_rate_begins_again_when_a_container_restarts) {
  const auto rate = [](const Usage& used) {
    auto node = measured_at(110s, used);
    node.set_rates(measured_at(100s, {50, 1000}));
    return node.pods["uid"].containers["app"].nano_cores;
  };
  EXPECT_EQ(rate({50, 3000}), 200);
  EXPECT_EQ(rate({105, 3000}), 600);
  EXPECT_EQ(rate({50, 600}), 10) << "the status does not show the restart yet";
  EXPECT_EQ(rate({200, 600}), 600) << "the clock was set back";
}

TEST(NodeStats, the_summary_has_the_interfaces_that_carry_traffic_of_the_node) {
  NodeStats node;
  node.network = parse_network_counters(R"(Inter-|   Receive    |  Transmit
 face |bytes packets errs drop fifo frame compressed multicast|bytes packets errs drop
    lo: 900 0 0 0 0 0 0 0 900 0 0 0
  cni0: 1 0 0 0 0 0 0 0 2 0 0 0
  ens3:100 2 3 4 5 6 7 8 9 10 11 12
veth12: 900 0 0 0 0 0 0 0 900 0 0 0
)");
  EXPECT_EQ(node.network.size(), 2u);
  EXPECT_PRED_FORMAT2(
      testing::IsSubstring,
      R"("network":{"name":"ens3","rxBytes":100,"rxErrors":3,"txBytes":9,"txErrors":11,)",
      print_summary(node));
}

TEST(NodeStats, the_name_of_an_image_cannot_forge_samples) {
  EXPECT_PRED_FORMAT2(
      testing::IsSubstring,
      R"(_total{container="app",image="a\"} 1\nforged\\",name="",namespace="default",pod="web"})"
      " 1.5 7000\n",
      print_cadvisor_metrics(measured_at(7s, {1, 1'500'000'000})));
}

}  // namespace
}  // namespace shoal::kubelet
