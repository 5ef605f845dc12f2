#include "node/agent/kubelet/node_stats.hpp"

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
  EXPECT_PRED_FORMAT2(testing::IsSubstring,
                      R"(transmit_packets_dropped_total{id="/",interface="ens3"} 12 )",
                      print_cadvisor_metrics(node));
  EXPECT_PRED_FORMAT2(
      testing::IsSubstring,
      R"("network":{"name":"ens3","rxBytes":100,"rxErrors":3,"txBytes":9,"txErrors":11,)",
      print_summary(node));
}

TEST(NodeStats, both_versions_of_cgroups_give_the_same_series) {
  const auto page = [](bool v2, std::map<std::string, std::string> files) {
    NodeStats node = measured_at(7s, {});
    files["pids.current"] = "3\n";
    auto& cgroup = node.cgroups["uid"].emplace_back(
        parse_cgroup_counters(v2, [&](const char* name) { return files[name]; }));
    cgroup.cgroup = "/kubepods/poduid/app.0";
    EXPECT_EQ(cgroup.disks["8:0"], (DiskCounters{1, 2, 4096, 8192}));
    return print_cadvisor_metrics(node);
  };
  const std::string v1 = page(
      false,
      {{"memory.stat", "rss 1\ntotal_cache 20\ntotal_rss 10\ntotal_rss_huge 2\ntotal_swap 30\n"},
       {"cpu.stat", "nr_periods 9\nnr_throttled 4\nthrottled_time 500000000\n"},
       {"blkio.throttle.io_serviced", "8:0 Read 1\n8:0 Write 2\n8:0 Total 3\nTotal 3\n"},
       {"blkio.throttle.io_service_bytes", "8:0 Read 4096\n8:0 Write 8192\nTotal 12288\n"}});
  EXPECT_EQ(v1, page(true, {{"memory.stat", "anon 10\nfile 20\nfile_mapped 5\n"},
                            {"memory.swap.current", "30\n"},
                            {"cpu.stat", "nr_periods 9\nnr_throttled 4\nthrottled_usec 500000\n"},
                            {"io.stat", "8:0 rbytes=4096 wbytes=8192 rios=1 wios=2 dbytes=0\n"}}));
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "pod=\"web\"} 0.5 7000\n", v1);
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
