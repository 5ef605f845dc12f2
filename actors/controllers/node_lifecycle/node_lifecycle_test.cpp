#include "actors/controllers/node_lifecycle/node_lifecycle.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/daemonset/daemonset.hpp"
#include "actors/controllers/job/job.hpp"
#include "actors/controllers/node_lifecycle/eviction_timers.hpp"
#include "actors/controllers/replicaset/replicaset.hpp"
#include "actors/controllers/statefulset/statefulset.hpp"
#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(NodeLifecycle, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<NodeLifecycleController>(), row<ReplicaSetController>(),
                                  row<ReplicationController>(),   row<StatefulSetController>(),
                                  row<DaemonSetController>(),     row<JobController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

// Returns the address of a running pod after one reconcile of its lost node.
std::string address_after_reconcile(bool has_left) {
  auto node = std::make_shared<core::Node>();
  auto& lost = node->status.conditions.emplace_back();
  lost.type = "Ready";
  lost.status = "Unknown";
  auto pod = std::make_shared<core::Pod>();
  pod->status.podIP = "10.244.1.5";
  FactTimes times;
  const auto plan = NodeLifecycleController::reconcile(
      {.node = {node, {}}, .pods = {{pod, {}}}, .has_left = has_left}, {.times = &times});
  for (const auto& unit : plan.units)
    if (unit.operations.at(0).verb == objects::Operation::Verb::update_status)
      return unit.operations.at(0).object.as<core::Pod>().status.podIP;
  return pod->status.podIP;
}

TEST(NodeLifecycle, removes_pod_addresses_only_if_the_node_has_left_the_cluster) {
  EXPECT_EQ(address_after_reconcile(false), "10.244.1.5");
  EXPECT_EQ(address_after_reconcile(true), "");
}

TEST(EvictionTimers, are_restarted_by_new_hosts_after_an_outage_but_not_for_ever) {
  core::Node node;
  // A new host, whose own outage has ended `ago`, counts for a minute.
  const auto count = [&](Duration ago) {
    FactTimes times;
    Inputs inputs{.times = &times, .leader_since = WallTime() - ago};
    Duration counted{};
    for (const Duration passed : {Duration(), Duration(1min)}) {
      inputs.now = WallTime(passed);
      times.begin_reconcile(inputs.now, MonoTime(passed), passed == Duration());
      EvictionTimers timers(node, inputs);
      counted = inputs.now - timers.since("dead", EvictionTimers::AfterOutage::restarts);
      timers.save(true, node.metadata);
    }
    return counted / 1min;
  };
  EXPECT_EQ(count(1h), 1);
  EXPECT_EQ(count(1h), 2);
  for (int i = 0; i < timer_restarts_max; ++i) EXPECT_EQ(count(0s), 1);
  EXPECT_EQ(count(0s), 2);
}

}  // namespace
}  // namespace shoal::controllers
