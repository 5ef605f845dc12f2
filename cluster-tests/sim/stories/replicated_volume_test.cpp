#include <gtest/gtest.h>

#include "cluster-tests/sim/harness/volume_run.hpp"

namespace shoal::sim {
namespace {

class OneWriter : public ::testing::TestWithParam<int> {};

TEST_P(OneWriter, holds_under_faults_and_the_pod_gets_its_volume) {
  VolumeRun run(GetParam(), true);
  run.run_with_faults(plan_faults(Random(run.cluster().random().next()), {}));
  EXPECT_TRUE(run.await_writer(90s));
  EXPECT_EQ(run.late_writes, 0);
  EXPECT_GE(run.mounts, 2);
}
INSTANTIATE_TEST_SUITE_P(First, OneWriter, ::testing::Values(1));
INSTANTIATE_TEST_SUITE_P(Further, OneWriter, ::testing::Range(2, 41));

TEST(VolumeFailover, takes_nine_seconds_and_has_two_writers_only_without_the_blocklist) {
  for (const bool blocks : {true, false}) {
    VolumeRun run(2, blocks);
    run.cluster().run_for(5s);
    SimNode* first = run.await_writer(30s);
    ASSERT_TRUE(first);
    first->end();
    EXPECT_TRUE(run.await_writer(9s));
    run.cluster().run_for(5s);
    EXPECT_EQ(run.late_writes == 0, blocks);
  }
}

}  // namespace
}  // namespace shoal::sim
