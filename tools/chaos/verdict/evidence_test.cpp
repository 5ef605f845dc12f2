// Tests that no property holds for a time in which nothing was observed.

#include <gtest/gtest.h>

#include "tools/chaos/verdict/report.hpp"
#include "tools/chaos/verdict/testing/synthetic_run.hpp"

namespace shoal::chaos {
namespace {

class Evidence : public testing::Test {
 protected:
  using enum Outcome;

  Outcome outcome(std::string_view id) {
    report = judge(run);
    return std::ranges::find(report.verdicts, id, &Verdict::id)->outcome;
  }
  // The probe always succeeds, but has no attempts from 10 s to 20 s.
  Outcome with_hole(ProbeRecord probe) {
    probe.results = run.probes[0].results;
    std::erase_if(probe.results, [](const auto& r) { return r.asked >= 10s && r.asked < 20s; });
    run.probes.resize(1);
    run.probes.push_back(std::move(probe));
    return outcome("probe-1");
  }
  void hit_all_nodes(const char* type) {
    run.faults.clear();
    for (const RunNode& node : run.nodes) add_fault(run, type, node.name, 10s, 20s);
  }

  chaos::Run run = synthetic_run(60s, 200ms);
  Report report;
};

TEST_F(Evidence, time_without_a_running_node_is_an_outage_also_under_overload) {
  run.overloads = {{0s, 60s}};
  run.workloads = {{"Deployment shop/web", {{0s, 3, 3}}}};
  for (const char* type : {"PowerOff", "PauseNode"}) {
    hit_all_nodes(type);
    EXPECT_EQ(with_hole({}), violated);
    EXPECT_EQ(with_hole({.gap_max = 3s}), violated);
    EXPECT_EQ(with_hole({.success_min = 0.9}), violated);
    EXPECT_EQ(with_hole({.latency_max = 1s}), inconclusive);
    EXPECT_EQ(with_hole({.gap_max = 12s}), held);
    for (const AvailabilityRow& row : report.application.rows) {
      EXPECT_NEAR(row.share, 5.0 / 6, 0.01) << row.name;
      EXPECT_GT(row.longest_gap, 9s) << row.name;
    }
  }
}

TEST_F(Evidence, a_probe_holds_only_if_its_missing_attempts_cannot_matter) {
  EXPECT_EQ(with_hole({}), inconclusive);
  EXPECT_EQ(with_hole({.gap_max = 3s}), inconclusive);
  EXPECT_EQ(with_hole({.success_min = 0.9}), inconclusive);
  EXPECT_EQ(with_hole({.success_min = 0.8}), held);
  EXPECT_EQ(with_hole({.latency_max = 1s, .latency_share = 0.99}), inconclusive);
  EXPECT_EQ(with_hole({.latency_max = 1s, .latency_share = 0.5}), held);
  EXPECT_EQ(with_hole({.gap_max = 12s}), held);
  EXPECT_NEAR(report.application.rows.at(0).share, 5.0 / 6, 0.01);
  EXPECT_GE(report.application.rows.at(0).unobserved, 10s);
  fail_attempts(run.probes[1], 20s, 23s);
  EXPECT_EQ(outcome("probe-1"), inconclusive) << "the outage may have begun at 10 s";
}

TEST_F(Evidence, a_caller_that_is_cut_off_counts_only_if_all_nodes_are) {
  run.probes.push_back({.gap_max = 3s, .results = run.probes[0].results});
  fail_attempts(run.probes[1], 10s, 20s);
  add_fault(run, "CutLink", "n1", 10s, 20s);
  EXPECT_EQ(outcome("probe-1"), inconclusive) << "it is the only caller";
  hit_all_nodes("CutLink");
  EXPECT_EQ(outcome("probe-1"), violated);
}

TEST_F(Evidence, a_stale_status_of_pods_is_no_availability) {
  run.workloads = {{"Deployment shop/web", {{0s, 3, 3}}}};
  for (Sample& sample : run.samples) sample.current = sample.asked < 10s || sample.asked > 25s;
  EXPECT_NEAR(judge(run).application.rows.at(0).share, 0.75, 0.01);
}

TEST_F(Evidence, observations_before_the_last_fault_are_not_enough) {
  run.workloads = {{"Deployment shop/web", {{0s, 3, 3}}}};
  run.late_writes = {{{1s, 2s}, "n1", 1}};
  const auto ids = {property::writes_kept,
                    property::linearizable,
                    property::watches,
                    property::living_nodes_stay,
                    property::controllers_progress,
                    property::services_answer,
                    property::converges,
                    property::no_crashes,
                    property::containers_stay,
                    property::application_recovers,
                    property::deposed_controllers};
  add_fault(run, "SlowDisk", "n1", 10s, 11s);
  for (const char* id : ids) EXPECT_EQ(outcome(id), held) << id;
  add_fault(run, "SlowDisk", "n1", 80s, 81s);
  run.elapsed = 90s;
  for (const char* id : ids) EXPECT_EQ(outcome(id), inconclusive) << id;
}

TEST_F(Evidence, a_service_that_nobody_calls_is_not_known_to_answer) {
  std::erase_if(run.probes[0].results, [](const auto& r) { return r.asked > 9s && r.asked < 30s; });
  EXPECT_EQ(outcome(property::services_answer), inconclusive);
}

TEST_F(Evidence, a_replaced_pod_may_still_run_on_a_node_that_is_not_observed) {
  run.lifetimes = {{"db-0", "a", "n3", 0s, 14s}, {"db-0", "b", "n2", 18s, 60s}};
  EXPECT_EQ(outcome(property::lease_bound_pods), never_exercised);
  run.lifetimes[0].node = "n1";
  EXPECT_EQ(outcome(property::lease_bound_pods), held);
}

TEST_F(Evidence, the_fence_of_controllers_needs_a_late_write) {
  EXPECT_EQ(outcome(property::deposed_controllers), never_exercised);
  run.late_writes = {{{1s, 2s}, "n1", 2}, {{1s, 2s}, "n2", 2}};
  EXPECT_EQ(outcome(property::deposed_controllers), held);
  for (const char* node : {"n1", "n2"}) run.late_writes.push_back({{5s, 9s}, node, 0, 1});
  EXPECT_EQ(outcome(property::deposed_controllers), violated);
  EXPECT_NE(report_text(run, report).find("a write: 1 violation\n"), std::string::npos);
}

TEST_F(Evidence, endpoints_that_were_not_asked_leave_the_recovery_in_doubt) {
  run.workloads = {{"Deployment shop/web", {{0s, 3, 3}}}};
  run.convergences[0].application = {"the callers have not asked every endpoint"};
  run.convergences[0].unasked = true;
  EXPECT_EQ(outcome(property::application_recovers), inconclusive);
}

TEST_F(Evidence, a_check_that_could_not_be_set_up_keeps_the_run_from_holding) {
  run.workloads = {{"Deployment shop/web", {{0s, 3, 3}}}};
  run.probes.push_back({.gap_max = 6min});
  for (const char* id : {property::application_recovers, "probe-1"}) {
    run.doubts = {{id, "no answer in time"}};
    EXPECT_EQ(outcome(id), inconclusive);
    EXPECT_EQ(report.result, RunResult::inconclusive);
    EXPECT_NE(report_text(run, report).find("no answer in time"), std::string::npos);
  }
}

TEST_F(Evidence, a_gap_that_has_not_ended_is_not_known_to_be_short) {
  run.probes.push_back({.gap_max = 6min, .results = run.probes[0].results});
  fail_attempts(run.probes[1], 10s, 20s);
  run.probes[1].results.back().ok = false;
  EXPECT_EQ(outcome("probe-1"), held);
  fail_attempts(run.probes[1], 50s, 70s);
  EXPECT_EQ(outcome("probe-1"), inconclusive);
}

TEST_F(Evidence, junit_counts_only_the_faults_that_had_an_effect) {
  run.plan = json::Members{{"explores", true}};
  for (const bool effect : {true, true, false})
    add_fault(run, "SlowDisk", "n1", 10s, 11s).had_effect = effect;
  EXPECT_NE(report_junit(run, judge(run)).find("2 of 3 faults had evidence"), std::string::npos);
}

}  // namespace
}  // namespace shoal::chaos
