#include "actors/controllers/framework/churn_backoff.hpp"

#include <gtest/gtest.h>

namespace shoal::controllers {
namespace {

// Calls replacement_delay() for one place, as a controller does whose pods fail at once.
struct FailingPlace {
  FactTimes times;
  Inputs inputs{.now = WallTime(1'800'000'000s), .times = &times};
  MonoTime mono{1000s};
  int pods = 0;

  Duration reconcile(const core::Pod* pod) {
    times.begin_reconcile(inputs.now, mono, false);
    return replacement_delay(pod, "web-0", inputs);
  }
  void wait(Duration d) {
    inputs.now += d;
    mono += d;
  }
  // Returns how long a new pod stays that fails after `lived`.
  Duration fail(Duration lived = {}) {
    reconcile(nullptr);
    wait(lived);
    core::Pod pod;
    pod.metadata.uid = "pod-" + std::to_string(++pods);
    pod.status.phase = "Failed";
    const Duration delay = reconcile(&pod);
    wait(delay);
    EXPECT_EQ(reconcile(&pod), Duration());
    return delay;
  }
};

TEST(ReplacementDelay, doubles_with_each_pod_that_never_ran) {
  FailingPlace place;
  for (Duration wanted : {1s, 1s, 2s, 4s, 8s, 16s, 32s, 64s, 128s, 256s, 300s, 300s})
    EXPECT_EQ(place.fail(), wanted);
}

TEST(ReplacementDelay, does_not_count_the_time_that_the_first_pod_waited_for_a_node) {
  FailingPlace place;
  EXPECT_EQ(place.fail(1h), 1s);
}

TEST(ReplacementDelay, begins_again_after_a_pod_has_run) {
  FailingPlace place;
  for (int i = 0; i < 5; ++i) place.fail();
  core::Pod pod;
  pod.status.phase = "Failed";
  pod.status.containerStatuses.emplace_back().containerID = "process://1";
  EXPECT_EQ(place.reconcile(&pod), Duration());
  EXPECT_EQ(place.fail(), 1s);
}

}  // namespace
}  // namespace shoal::controllers
