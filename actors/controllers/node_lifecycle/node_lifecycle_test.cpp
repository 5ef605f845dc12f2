#include "actors/controllers/node_lifecycle/node_lifecycle.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/daemonset/daemonset.hpp"
#include "actors/controllers/job/job.hpp"
#include "actors/controllers/node_lifecycle/eviction_timers.hpp"
#include "actors/controllers/replicaset/replication.hpp"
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

TEST(EvictionTimers, are_restarted_by_new_hosts_after_an_outage_but_not_for_ever) {
  core::Node node;
  // A new host, whose own outage has ended `ago`, counts for a minute.
  const auto count = [&](Duration ago) {
    FactTimes times;
    Inputs inputs{.times = &times, .leader_since = WallTime() - ago};
    Duration counted{};
    for (const Duration passed : {Duration(), Duration(1min)}) {
      inputs.now = WallTime(passed);
      times.begin_look(inputs.now, MonoTime(passed), passed == Duration());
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
