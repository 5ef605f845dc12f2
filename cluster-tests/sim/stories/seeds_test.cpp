// The seeds that every change must pass. To run more: cluster-tests/sim/sim --seeds 2000

#include <gtest/gtest.h>

#include "cluster-tests/sim/harness/faults.hpp"
#include "cluster-tests/sim/harness/totals.hpp"

namespace shoal::sim {
namespace {

class ManySeeds : public testing::TestWithParam<uint64_t> {};
INSTANTIATE_TEST_SUITE_P(First, ManySeeds, testing::Range<uint64_t>(1001, 1003));
INSTANTIATE_TEST_SUITE_P(Further, ManySeeds, testing::Range<uint64_t>(1003, 1021));

TEST_P(ManySeeds, survive_their_faults) {
  RunOptions options;
  options.seed = GetParam();
  auto report = run_seed(options);
  uint64_t faults = 0;
  for (const auto& [kind, count] : report.faults) faults += count;
  EXPECT_GE(report.operations, operations_min);
  EXPECT_GE(faults, faults_min);
  EXPECT_GE(report.simulated, simulated_min);
  EXPECT_GT(report.elections, 0u);
  EXPECT_GT(report.watch_events, 0u);
  EXPECT_GT(report.marks[static_cast<size_t>(planted::Mark::dead_node_returns)], 0u);
  for (const auto& violation : report.violations)
    ADD_FAILURE() << violation.checker << ": " << violation.what
                  << "\nagain: " << replay_command(options, "");
}

TEST(Marks, many_seeds_fail_until_one_has_reached_the_last_mark) {
  Report report;
  report.marks.fill(3);
  report.marks[static_cast<size_t>(planted::Mark::leader_removed)] = 0;
  Totals totals;
  while (totals.seeds < seeds_for_all_marks) {
    ASSERT_TRUE(totals.passed());
    totals.add(report);
  }
  EXPECT_FALSE(totals.passed());
  EXPECT_NE(to_text(totals).find("leader_removed was never reached"), std::string::npos);
  report.marks.fill(2);
  totals.add(report);
  EXPECT_TRUE(totals.passed());
  EXPECT_NE(to_json(totals).find(R"("leader_removed":{"seeds":1,"times":2})"), std::string::npos);
}

}  // namespace
}  // namespace shoal::sim
