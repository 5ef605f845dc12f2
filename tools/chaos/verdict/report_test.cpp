// Tests the verdicts about nodes, faults and probes, the result of a run, and its presentations.

#include "tools/chaos/verdict/report.hpp"

#include <gtest/gtest.h>

#include "schema/base/golden/golden.hpp"
#include "tools/chaos/run/run.hpp"
#include "tools/chaos/run/run_file.hpp"
#include "tools/chaos/verdict/testing/synthetic_run.hpp"

namespace shoal::chaos {
namespace {

class Judging : public testing::Test {
 protected:
  // Returns the IDs of the violated properties, or else the result.
  std::string result() {
    report = judge(run);
    std::string ids;
    for (const Verdict& verdict : report.verdicts)
      if (verdict.outcome == Outcome::violated) ids += (ids.empty() ? "" : " ") + verdict.id;
    EXPECT_EQ(ids.empty(), exit_code(report) != 1);
    return !ids.empty() ? ids : exit_code(report) == 0 ? "held" : "inconclusive";
  }
  const Verdict& verdict(std::string_view id) {
    return *std::ranges::find(report.verdicts, id, &Verdict::id);
  }
  // n3 is paused from 10 s to 20 s, and the cluster reacts correctly.
  void pause_n3() {
    add_fault(run, "PauseNode", "n3", 10s, 20s).evidence = "paused 4 processes";
    change_node(run, "n3", 10s, 20s, [](NodeState& state) { state.responds = false; });
    change_node(run, "n3", 11500ms, 21s, mark_dead);
    declare_dead("n3", 11300ms, 11300ms);
  }
  void declare_dead(const std::string& node, Duration made, Duration seen) {
    Revision revision;
    for (size_t i = 0; run.calls[i].answered < made; ++i)
      revision = std::max(revision, proved_by(run.calls[i].answer));
    run.verdicts.push_back({seen, revision.next(), node, true});
  }
  FaultRecord& kill_raft(Duration at) {
    FaultRecord& fault = add_fault(run, "KillActor", "n1", at, at + 20ms);
    fault.target = "n1/raft";
    fault.actor_type = "raft";
    fault.detected = at + 300us;
    fault.restarted = at + at / 1000;
    fault.useful = at + 15ms;
    return fault;
  }
  ProbeRecord& add_probe(ProbeRecord probe) {
    probe.results = run.probes[0].results;
    return run.probes.emplace_back(std::move(probe));
  }

  chaos::Run run = synthetic_run(60s, 200ms);
  Report report;
};

TEST_F(Judging, properties_that_the_plan_cannot_exercise_do_not_matter) {
  kill_raft(2s);
  EXPECT_EQ(result(), "held");
  EXPECT_EQ(verdict(property::dead_nodes_leave).outcome, Outcome::never_exercised);
  run.probes.clear();
  EXPECT_EQ(result(), "inconclusive");
  run.unavailable[property::services_answer] = "the pods are simulated";
  EXPECT_EQ(result(), "held");
}

TEST_F(Judging, a_run_needs_faults_with_evidence_and_an_end) {
  EXPECT_EQ(result(), "inconclusive");
  pause_n3();
  EXPECT_EQ(result(), "held");
  run.end = RunEnd::interrupted;
  EXPECT_EQ(result(), "inconclusive");
  run.end = RunEnd::running;
  EXPECT_EQ(judge(run).result, RunResult::running);
  run.end = RunEnd::completed;
  kill_raft(40s).had_effect = false;
  EXPECT_EQ(result(), "inconclusive");
  run.faults.back() = {.name = "refused", .refusal = "faults are not allowed"};
  EXPECT_EQ(result(), "inconclusive");
}

TEST_F(Judging, a_dead_node_must_leave_the_endpoints_while_the_cluster_can_act) {
  pause_n3();
  change_node(run, "n3", 10s, 20s, [](NodeState& state) { state.serves = true; });
  EXPECT_EQ(result(), "dead-nodes-leave");
  for (const char* type : {"PauseNode", "SuspendActor"}) {
    add_fault(run, type, "n2", 12s, 19s);
    EXPECT_EQ(result(), "held") << type;
    run.faults.pop_back();
  }
  for (Sample& sample : run.samples) sample.current = sample.asked < 10s || sample.asked > 21s;
  EXPECT_EQ(result(), "inconclusive");
}

TEST_F(Judging, a_partial_cut_is_no_death) {
  add_fault(run, "CutLink", "n3", 10s, 20s).peers = {"n2"};
  declare_dead("n2", 12s, 12s);
  EXPECT_EQ(result(), "held");
  run.faults[0].peers = {"n1", "n2"};
  EXPECT_EQ(result(), "dead-nodes-leave living-nodes-stay");
}

TEST_F(Judging, the_only_voter_may_declare_the_others_dead_while_it_is_cut_off) {
  run.nodes[1].voter = run.nodes[2].voter = false;
  add_fault(run, "CutLink", "n1", 10s, 18s);
  declare_dead("n2", 12s, 12s);
  EXPECT_EQ(result(), "held");
  run.faults[0].node = "n3";
  EXPECT_NE(result().find("living-nodes-stay"), std::string::npos);
}

TEST_F(Judging, a_probe_whose_later_attempts_were_not_recorded_proves_nothing) {
  kill_raft(2s);
  ProbeRecord& probe = add_probe({.name = "http://web/"});
  EXPECT_EQ(result(), "held");
  const ProbeResult last = probe.results.back();
  probe.results.resize(probe_results_max, last);
  EXPECT_EQ(result(), "inconclusive");
}

TEST_F(Judging, a_pod_of_the_workload_is_useful_when_it_serves_or_reports_again) {
  add_fault(run, "KillPod", "n2", 10s, 10100ms).target = "chaos/web-a";
  add_fault(run, "KillPod", "n2", 10s, 10100ms).target = "shop/web-a";
  add_fault(run, "KillPod", "n1", 30s, 30100ms).target = "chaos/singleton-0";
  change_node(run, "n2", 10500ms, 13s, [](NodeState& state) { state.serves = false; });
  run.lifetimes = {{"singleton-0", "a", "n1", 0s, 29s}, {"singleton-0", "a", "n1", 34s, 60s}};
  report = judge(run);
  EXPECT_EQ(report.faults.at(0).detect, Moment(505ms));
  EXPECT_EQ(report.faults.at(0).useful, Moment(3005ms));
  EXPECT_FALSE(report.faults.at(1).useful) << "the run does not observe the pods of users";
  EXPECT_EQ(report.faults.at(2).useful, Moment(4s));
}

TEST_F(Judging, a_node_that_resumes_must_not_declare_another_dead) {
  pause_n3();
  declare_dead("n1", 20100ms, 20100ms);
  EXPECT_EQ(result(), "living-nodes-stay");
  change_node(run, "n1", 19s, 20s, [](NodeState& state) { state.responds = false; });
  EXPECT_EQ(result(), "held") << "n1 was overloaded";
}

// docs/reference/chaos-verdicts.md has this example.
TEST_F(Judging, a_taint_is_judged_by_when_it_was_written) {
  pause_n3();
  declare_dead("n3", 12s, 50s);
  EXPECT_EQ(result(), "held");
  run.verdicts.pop_back();
  declare_dead("n3", 30s, 50s);
  ASSERT_EQ(result(), "living-nodes-stay");
  const Moment without_fault_from = verdict(property::living_nodes_stay).findings[0].witness[0].at;
  EXPECT_GT(without_fault_from, 23s);
  EXPECT_LT(without_fault_from, 25s);
}

TEST_F(Judging, a_node_that_has_returned_must_not_stay_dead) {
  pause_n3();
  change_node(run, "n3", 20s, 34s, mark_dead);
  EXPECT_EQ(result(), "held");
  change_node(run, "n3", 20s, 40s, mark_dead);
  EXPECT_EQ(result(), "living-nodes-stay");
}

TEST_F(Judging, shards_must_leave_a_node_whose_disk_hangs) {
  add_fault(run, "HangDisk", "n2", 10s, 20s);
  EXPECT_EQ(result(), "controllers-progress");
  change_node(run, "n2", 13s, 23s, [](NodeState& state) { state.shards = 0; });
  EXPECT_EQ(result(), "held");
  for (Sample& sample : run.samples)
    if (sample.asked > 30s) sample.waiting = {"Deployment tick is observed at generation 7"};
  EXPECT_EQ(result(), "controllers-progress");
}

TEST_F(Judging, a_violation_remains_if_its_fault_is_ended_right_after_it) {
  FaultRecord& fault = add_fault(run, "HangDisk", "n2", 10s, 20s);
  ASSERT_EQ(result(), "controllers-progress");
  const Report report = judge(run);
  const auto verdict = std::ranges::find(report.verdicts, Outcome::violated, &Verdict::outcome);
  fault.ended = *verdict->findings.front().at + 200ms;
  EXPECT_NE(result(), "controllers-progress");
  fault.seen_active = *fault.ended - 1ms;
  EXPECT_EQ(result(), "controllers-progress");
}

TEST_F(Judging, a_killed_actor_must_return) {
  kill_raft(2s).restarted.reset();
  run.faults[0].seen_down = 3s;
  EXPECT_EQ(result(), "inconclusive");
  run.faults[0].seen_down = 12s;
  EXPECT_EQ(result(), "actors-return");
  kill_raft(1s);
  EXPECT_EQ(result(), "held") << "it may be degraded";
  run.faults[0].restarted = 50s;
  EXPECT_EQ(result(), "actors-return");
}

TEST_F(Judging, a_restarted_process_is_useful_when_its_own_node_acknowledges_a_write) {
  add_fault(run, "KillProcess", "n2", 10s, 12s).restarted = 12s;
  rewrite(run.calls, [](const Call& call) { return call.node != "n2" || call.asked > 20s; });
  EXPECT_GT(judge(run).faults.at(0).useful, 10s);
}

TEST_F(Judging, a_fault_must_end_on_time_unless_its_node_was_down) {
  add_fault(run, "SlowDisk", "n2", 10s, 17s).overrun = 4s;
  EXPECT_EQ(result(), "faults-end");
  add_fault(run, "PowerOff", "n2", 12s, 16s);
  EXPECT_EQ(result(), "held");
  run.faults.resize(1);
  run.faults[0].ended.reset();
  run.faults[0].seen_active = 30s;
  EXPECT_EQ(result(), "faults-end");
}

TEST_F(Judging, a_fault_that_ends_shoald_may_last_until_its_restart) {
  add_fault(run, "FailDisk", "n2", 10s, 17s).overrun = 4s;
  EXPECT_EQ(result(), "faults-end");
  change_node(run, "n2", 10s, 17s, [](NodeState& state) { state.responds = false; });
  result();
  EXPECT_NE(verdict("faults-end").outcome, Outcome::violated);
  run.faults[0].type = "CutLink";
  result();
  EXPECT_EQ(verdict("faults-end").outcome, Outcome::violated);
}

TEST_F(Judging, instances_of_a_lease_bound_pod_must_not_overlap) {
  pause_n3();
  run.lifetimes = {{"db-0", "b", "n1", 18s, 60s}, {"db-1", "c", "n1", 0s, 60s}};
  run.lifetimes.push_back({"db-0", "a", "n3", 0s, 14s});
  EXPECT_EQ(result(), "held");
  EXPECT_EQ(verdict(property::lease_bound_pods).checks, 1u);
  run.lifetimes.push_back({"db-0", "a", "n3", 20s, 20s});
  EXPECT_EQ(result(), "lease-bound-pods");
}

TEST_F(Judging, a_service_must_answer_once_the_cluster_has_reacted) {
  pause_n3();
  fail_attempts(run.probes[0], 10s, 16s);
  fail_attempts(run.probes[0], 40s, 41s);
  EXPECT_EQ(result(), "held");
  fail_attempts(run.probes[0], 40s, 46s);
  EXPECT_EQ(result(), "services-answer");
}

TEST_F(Judging, a_wait_that_gives_up_is_a_violation) {
  pause_n3();
  run.convergences.push_back({21s, 51s, 5, {"Deployment web has 2 of 3 ready pods"}});
  EXPECT_EQ(result(), "converges");
}

TEST_F(Judging, a_wait_that_gives_up_on_slow_machines_is_inconclusive) {
  pause_n3();
  run.convergences.push_back({21s, 51s, 5, {"no node answers linearizable reads"}});
  const auto samples = run.samples;
  const auto with = [&](Duration from, Duration to, auto change) {
    run.samples = samples;
    for (Sample& sample : run.samples)
      if (sample.asked >= from && sample.asked < to) change(sample);
    return result();
  };
  const auto no_reads = [](Sample& sample) { sample.current = false; };
  const auto silent = [](Sample& sample) { sample.nodes[1].responds = false; };
  EXPECT_EQ(with(21s, 60s, no_reads), "converges") << "the quorum is lost for good";
  EXPECT_EQ(with(21s, 60s, silent), "converges") << "n2 never returns";
  EXPECT_EQ(with(22s, 24s, silent), "converges") << "the cluster was calm afterwards";
  EXPECT_EQ(with(45s, 60s, no_reads), "inconclusive");
  EXPECT_EQ(with(40s, 42s, silent), "inconclusive");
  EXPECT_EQ(with(40s, 60s, [](Sample& sample) { ++sample.term; }), "inconclusive");
  EXPECT_EQ(with(21s, 60s, [](Sample& sample) { sample.answered += 2s; }), "inconclusive");
  run.samples = samples;
  std::erase_if(run.samples, [](const Sample& s) { return s.asked > 30s && s.asked < 50s; });
  EXPECT_EQ(result(), "inconclusive");
}

TEST_F(Judging, the_cluster_works_again_only_after_it_has_detected_the_fault) {
  pause_n3();
  const FaultRecovery recovery = judge(run).faults.at(0);
  EXPECT_EQ(recovery.detect, Moment(1300ms));
  EXPECT_GT(recovery.useful, recovery.detect);
}

TEST_F(Judging, a_killed_pod_has_restarted_when_its_next_container_runs) {
  add_fault(run, "KillPod", "n2", 10s, 10100ms).target = "chaos/web-a";
  add_fault(run, "KillPod", "n2", 20s, 20100ms).target = "chaos/web-b";
  add_fault(run, "KillPod", "n2", 30s, 30100ms).target = "chaos/web-b";
  run.convergences = {{10100ms, 13s, 5, {}, {{"web-a", 12s}}}, {31s, 33s, 5, {}, {{"web-b", 33s}}}};
  report = judge(run);
  EXPECT_EQ(report.faults.at(0).restart, Moment(2s));
  EXPECT_FALSE(report.faults.at(1).restart) << "this restart belongs to the next fault";
}

TEST_F(Judging, each_limit_of_a_probe_is_checked) {
  pause_n3();
  const auto with = [&](ProbeRecord probe, const char* origin = "n1") {
    run.probes.resize(1);
    ProbeRecord& added = add_probe(std::move(probe));
    fail_attempts(added, 10s, 13s);
    added.results[0].answered += 200ms;
    for (ProbeResult& attempt : added.results) attempt.node = origin;
    return result();
  };
  EXPECT_EQ(with({}), "probe-1");
  EXPECT_EQ(with({}, "n3"), "inconclusive") << "its only origin was paused";
  EXPECT_EQ(with({.gap_max = 3s}), "held");
  EXPECT_EQ(with({.gap_max = 2s}), "probe-1");
  EXPECT_EQ(with({.success_min = 0.95}), "held");
  EXPECT_EQ(with({.success_min = 0.96}), "probe-1");
  EXPECT_EQ(with({.gap_max = 3s, .latency_max = 100ms, .latency_share = 0.99}), "held");
  EXPECT_EQ(with({.latency_max = 100ms, .latency_share = 0.99}), "inconclusive");
  EXPECT_EQ(with({.latency_max = 100ms}), "probe-1");
}

// docs/reference/chaos-verdicts.md has this example.
TEST_F(Judging, an_application_that_stays_dead_is_a_violation_also_under_overload) {
  add_fault(run, "KillPod", "n2", 10s, 11s).target = "shop/db-0";
  run.workloads = {{"StatefulSet shop/db", {{0s, 1, 1}, {11s, 0, 1}}}};
  run.convergences = {{.began = 11s, .ended = 60s}};
  run.convergences[0].application = {"StatefulSet shop/db has 0 of 1 pods ready"};
  run.overloads = {{40s, 60s}};
  EXPECT_EQ(result(), "application-recovers");
  EXPECT_FALSE(report.application.faults.at(0).recovery);
  run.convergences[0].remaining = {"n2 does not answer"};
  EXPECT_EQ(result(), "inconclusive");
  run.overloads = {{11s, 25s}};
  EXPECT_EQ(result(), "application-recovers converges") << "the second half of the wait was calm";
  run.overloads = {{40s, 60s}};
  run.convergences[0].crashing = true;
  EXPECT_EQ(result(), "application-recovers");
  run.convergences = {{11s, 20s, 5}, {.began = 20s, .ended = 60s, .overload = "slow"}};
  for (const bool application : {true, false}) {
    run.convergences[1].application_was_late = application;
    run.convergences[1].cluster_was_late = !application;
    EXPECT_EQ(result(), "inconclusive");
    EXPECT_EQ(verdict(property::application_recovers).outcome == Outcome::held, !application);
    EXPECT_EQ(verdict(property::converges).outcome == Outcome::held, application);
  }
}

TEST_F(Judging, a_fault_of_a_workload_that_was_never_ready_proves_nothing) {
  add_fault(run, "KillPod", "n2", 10s, 11s).target = "shop/web-0";
  run.workloads = {{"StatefulSet shop/db", {{0s, 0, 0}}}};
  EXPECT_EQ(result(), "held");
  EXPECT_EQ(verdict(property::application_recovers).outcome, Outcome::never_exercised);
  run.faults[0].target = "shop/db-0";
  EXPECT_EQ(result(), "inconclusive");
}

TEST_F(Judging, ready_pods_do_not_prove_that_a_database_has_recovered) {
  run.workloads = {{"StatefulSet shop/db", {{0s, 1, 1}}}};
  run.database = {"key-", "client 0 cannot write: read-only"};
  EXPECT_EQ(result(), "inconclusive");
  EXPECT_EQ(verdict("application-recovers").outcome, Outcome::inconclusive);
}

TEST_F(Judging, a_target_must_lose_a_pod_but_need_not_write_to_its_volume) {
  run.plan = json::Members{{"derived", true}};
  add_fault(run, "SlowVolume", "n2", 10s, 15s).had_effect = false;
  EXPECT_EQ(result(), "inconclusive");
  add_fault(run, "KillPod", "n2", 20s, 21s);
  EXPECT_EQ(result(), "held");
  run.plan.set("sparesPods", true);
  EXPECT_EQ(result(), "inconclusive");
}

TEST_F(Judging, a_stuck_rollout_is_no_recovery) {
  run.workloads = {{"Deployment shop/web", {{0s, 3, 3}}}};
  add_fault(run, "RollingRestart", "n2", 10s, 15s).counters[stuck_rollout_counter] = 1;
  EXPECT_EQ(result(), "application-recovers");
  run.overloads = {{13s, 15s}};
  EXPECT_EQ(result(), "inconclusive");
}

TEST_F(Judging, the_impact_of_a_fault_lasts_until_the_application_has_recovered) {
  add_fault(run, "KillPod", "n2", 10s, 10100ms).target = "shop/db-0";
  kill_raft(30s);
  run.convergences.insert(run.convergences.begin(), {10100ms, 20s, 5});
  run.workloads = {{"StatefulSet shop/db", {{0s, 2, 2}, {11s, 0, 2}, {14s, 1, 2}, {18s, 2, 2}}}};
  fail_attempts(add_probe({.gap_max = 10s}), 10s, 16s);
  EXPECT_EQ(result(), "held");
  const ApplicationReport& application = report.application;
  EXPECT_DOUBLE_EQ(application.rows.at(0).share, 0.9);
  EXPECT_DOUBLE_EQ(application.rows.at(1).share, 0.95);
  EXPECT_EQ(application.faults.at(0).recovery, Moment(8s));
  EXPECT_EQ(application.faults.at(0).longest_gap, 5752ms);
  EXPECT_EQ(application.faults.at(0).errors, 24u);
  EXPECT_GE(report.faults.at(0).client_errors, 24u);
  EXPECT_EQ(application.faults.at(1).recovery, Moment(0s));
}

TEST_F(Judging, a_fault_explains_only_the_deaths_that_it_can_cause) {
  using enum DeathKind;
  kill_raft(10s);
  add_fault(run, "KillProcess", "n2", 10s, 11s).restarted = 11s;
  add_fault(run, "KillPod", "n3", 10s, 11s).target = "shop/db-0";
  run.convergences.insert(run.convergences.begin(), {11s, 15s, 5});
  run.workloads = {{"StatefulSet shop/db", {{0s, 2, 2}}}};
  const auto with = [&](DeathRecord death, DeathCause cause = DeathCause::killed) {
    death.cause = cause;
    run.deaths.all = {death};
    return result();
  };
  const Period during{10s, 11s}, later{30s, 31s};
  EXPECT_EQ(with({process, "shoald", "n2", "SIGKILL", during}), "held");
  EXPECT_EQ(with({process, "shoald", "n2", "SIGKILL", later}), "no-crashes");
  EXPECT_EQ(with({process, "shoald", "n2", "SIGSEGV", during}, DeathCause::other), "no-crashes");
  EXPECT_EQ(with({process, "shoald", "n1", "SIGKILL", during}), "no-crashes");
  EXPECT_EQ(with({process, "dns", "n2", "signal 9", during}), "no-crashes");
  EXPECT_EQ(with({actor, "n1/raft", "n1", "killed", during}), "held");
  EXPECT_EQ(with({actor, "n1/raft", "n1", "exception: bad", during}, DeathCause::other),
            "no-crashes");
  EXPECT_EQ(with({actor, "n1/cache", "n1", "killed", during}), "no-crashes");
  EXPECT_EQ(with({container, "c", "n3", "", during, "shop/db-0"}), "held");
  EXPECT_NE(report_json(run, report).find("the container c of shop/db-0"), std::string::npos);
  EXPECT_EQ(with({container, "c", "n3", "", later, "shop/db-0"}), "containers-stay");
  EXPECT_EQ(with({container, "c", "n2", "", during, "shop/db-1"}), "containers-stay");
  EXPECT_EQ(with({container, "c", "n2", "", during, "shop/db-1", true}), "held");
  for (const DeathCause cause : {DeathCause::crashed, DeathCause::exited})
    EXPECT_EQ(with({container, "c", "n2", "", during, "shop/db-1", true}, cause),
              "containers-stay");
  with({container, "c", "n2", "", during, "shop/db-1", true, {}, "liveness"});
  EXPECT_NE(report_text(run, report).find("killed by its liveness probe"), std::string::npos);
  EXPECT_EQ(with({container, "c", "n2", "", during, "chaos/web-a"}), "no-crashes");
  EXPECT_EQ(with({container, "c", "n3", "exit code 139", during, "shop/db-0"}, DeathCause::crashed),
            "containers-stay");
  run.faults.back().type = "FreezePod";
  EXPECT_EQ(with({container, "c", "n3", "exit code 134", during, "shop/db-0"}, DeathCause::aborted),
            "held");
  run.faults.back().container = "sidecar";
  EXPECT_EQ(with({container, "c", "n3", "exit code 1", during, "shop/db-0"}), "held");
  EXPECT_EQ(with({container, "c", "n3", "exit code 134", during, "shop/db-0"}, DeathCause::aborted),
            "containers-stay");
  run.deaths = {.missed = 1, .nodes = 3};
  EXPECT_EQ(result(), "held") << "that was n1/raft";
  run.deaths.missed = 2;
  EXPECT_EQ(result(), "inconclusive");
  run.deaths = {.nodes = 2};
  EXPECT_EQ(result(), "inconclusive");
}

TEST_F(Judging, overload_excuses_time_limits_but_no_violation_of_safety) {
  kill_raft(2s);
  run.overloads = {{10s, 30s}};
  EXPECT_EQ(result(), "held") << "all limits were kept nevertheless";
  fail_attempts(add_probe({.gap_max = 2s}), 12s, 16s);
  EXPECT_EQ(result(), "inconclusive");
  EXPECT_EQ(report.reasons.size(), 1u);
  fail_attempts(run.probes[1], 50s, 54s);
  EXPECT_EQ(result(), "probe-1");
  run.overloads = {{0s, 60s}};
  run.deaths.all = {{DeathKind::process, "shoald", "n2", "SIGABRT", {20s, 21s}}};
  run.calls.push_back(
      {999, 0, "n3", 21s, 22s, {ApiVerb::create, "", "k9"}, {409, "AlreadyExists"}});
  EXPECT_EQ(result(), "linearizable no-crashes");
}

TEST_F(Judging, slow_reads_are_evidence_but_failed_ones_are_not) {
  kill_raft(50s);
  for (Sample& sample : run.samples)
    if (sample.asked < 20s) sample.answered += 2s;
  EXPECT_EQ(result(), "held");
  for (Sample& sample : run.samples) sample.current = sample.asked > 40s;
  EXPECT_EQ(result(), "inconclusive");
}

TEST_F(Judging, a_violation_that_was_shown_is_not_withdrawn_silently) {
  kill_raft(2s);
  run.alerts = {{20s, property::living_nodes_stay, "n2 was declared dead"}};
  EXPECT_EQ(result(), "inconclusive");
  EXPECT_NE(report.reasons.at(0).find("n2 was declared dead"), std::string::npos);
}

TEST_F(Judging, the_document_of_a_long_and_restless_run_is_bounded) {
  run = synthetic_run(1h, 10s);
  for (size_t i = 0; i < run.samples.size(); i += 2) run.samples[i].current = false;
  EXPECT_LT(report_json(run, judge(run)).size(), 400'000u);
  EXPECT_FALSE(report_json({}, judge({})).empty());
}

TEST_F(Judging, the_presentations_show_the_whole_report) {
  for (const Duration at : {2s, 4s, 6s}) kill_raft(at);
  pause_n3();
  add_fault(run, "HangDisk", "n2", 30s, 40s).description = "hang the disk of n2 for 10s";
  add_fault(run, "DelayLink", "n1", 45s, 50s).had_effect = false;
  fail_attempts(add_probe({.name = "http://web/ gap<2s", .gap_max = 2s}), 10s, 13s);
  run.probes.back().depth = "the HTTP status of a path for users";
  for (uint64_t id : {200, 201})
    run.calls.push_back(
        {id + 1000, 0, "n3", 21s, 21002ms, {ApiVerb::create, "", "k9"}, {409, "AlreadyExists"}});
  std::string saved;
  write_run(run, [&](std::string_view piece) { saved += piece; });
  run = read_run(saved).value();
  EXPECT_EQ(result(), "probe-1 linearizable controllers-progress");
  EXPECT_EQ(golden::check_text("testdata/summary.txt", report_text(run, report)), "");
  EXPECT_EQ(golden::check_text("testdata/junit.xml", report_junit(run, report)), "");
  EXPECT_EQ(golden::check_text("testdata/sample_report.json", report_json(run, report)), "");
}

TEST_F(Judging, texts_of_a_run_cannot_control_the_terminal_or_break_the_xml) {
  run.name = "\x1b[2J<\xff";
  EXPECT_TRUE(report_text(run, judge(run)).starts_with("Run ?[2J<\uFFFD "));
  EXPECT_NE(report_junit(run, judge(run)).find("?[2J&#60;\uFFFD"), std::string::npos);
}

}  // namespace
}  // namespace shoal::chaos
