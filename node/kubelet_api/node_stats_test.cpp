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

TEST(NodeStats, the_name_of_an_image_cannot_forge_samples) {
  EXPECT_PRED_FORMAT2(
      testing::IsSubstring,
      R"(_total{container="app",image="a\"} 1\nforged\\",name="",namespace="default",pod="web"})"
      " 1.5 7000\n",
      print_cadvisor_metrics(measured_at(7s, {1, 1'500'000'000})));
}

}  // namespace
}  // namespace shoal::kubelet
