#include "tools/chaos/workload/trackers.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "schema/base/json/lookup.hpp"

namespace shoal::chaos {
namespace {

TEST(CrashTracker, records_each_new_crash_once) {
  CrashTracker tracker;
  Deaths deaths;
  const auto see = [&](const char* started, int number, const char* name) {
    const auto peers = fmt::format(R"({{"items": [{{"metadata": {{"name": "n1"}}, "status":
      {{"startedAt": "{}", "crashes": [{{"number": {}, "name": "{}"}}]}}}}]}})",
                                   started, number, name);
    tracker.update(json::parse_or_null(peers), {}, deaths);
    std::string names;
    for (const DeathRecord& death : std::exchange(deaths.all, {})) names += death.name + ";";
    return names;
  };
  EXPECT_EQ(see("a", 7, "n1/raft"), "") << "it happened before the run";
  EXPECT_EQ(see("a", 8, "n1/cache"), "n1/cache;");
  EXPECT_EQ(see("b", 1, "shoald"), "shoald;");
  EXPECT_EQ(see("a", 8, "n1/cache"), "") << "this answer is late";
  EXPECT_EQ(see("c", 3, "dns"), "dns;shoald;");
  EXPECT_EQ(deaths.missed, 2u);
}

TEST(LateWriteTracker, counts_only_during_the_run_and_across_restarts) {
  LateWriteTracker tracker;
  chaos::Run run;
  for (const auto& [refused, committed] : {std::pair(5, 1), {5, 1}, {7, 1}, {1, 4}})
    tracker.update("n1",
                   fmt::format("\nshoal_late_commits {}\n"
                               "shoal_transactions_refused_total{{refusal=\"shard epoch\"}} {}\n",
                               committed, refused),
                   1s, run);
  ASSERT_EQ(run.late_writes.size(), 2u);
  EXPECT_EQ(run.late_writes[0].refused, 2u);
  EXPECT_EQ(run.late_writes[1].refused, 1u);
  EXPECT_EQ(run.late_writes[1].committed, 3u);
}

class TrackedPods : public testing::Test {
 protected:
  void SetUp() override {
    see("a", 0s, 0, true);
    see("broken", 0s, 0, false);
    tracker.expect_steady_pods(3s, run);
  }
  void see(const char* name, Duration now, int restarts, bool runs, bool gone = false) {
    const auto pod =
        fmt::format(R"({{"metadata": {{"namespace": "shop", "name": "{0}",
      "uid": "{0}", "labels": {{"pod-template-hash": "x"}},
      "ownerReferences": [{{"controller": true, "kind": "ReplicaSet", "name": "web-x"}}]}},
      "spec": {{"containers": [{{"readinessProbe": {{"periodSeconds": 5,
                                                    "failureThreshold": 3}}}}]}},
      "status": {{"conditions": [{{"type": "Ready", "status": "{1}"}}], "containerStatuses": [
        {{"restartCount": {2}, "state": {{"{3}": {{}}}},
          "lastState": {{"terminated": {{"exitCode": 1}}}}}}]}}}})",
                    name, runs ? "True" : "False", restarts, runs ? "running" : "waiting");
    tracker.update(json::parse_or_null(pod), gone, now, run);
  }
  bool recovered(Duration now) const { return tracker.shortages(now, run.faults).empty(); }

  PodTracker tracker{"own", ""};
  chaos::Run run;
};

TEST_F(TrackedPods, a_killed_pod_must_restart_and_stay_ready) {
  EXPECT_TRUE(recovered(5s));
  run.faults = {{.type = "KillPod", .target = "shop/a", .requested = 5s, .had_effect = true}};
  EXPECT_FALSE(recovered(9s)) << "its status is stale";
  see("a", 10s, 1, true);
  EXPECT_FALSE(recovered(11s));
  see("a", 11s, 1, false);
  EXPECT_TRUE(tracker.shortages(20s, {}).at(0).crashing);
  EXPECT_EQ(tracker.missing_pods(), 1u);
  see("a", 21s, 2, true);
  EXPECT_TRUE(recovered(23s));
  EXPECT_EQ(run.deaths.all.size(), 2u);
}

TEST_F(TrackedPods, a_backoff_is_excused_if_the_container_ended_during_a_fault) {
  run.faults = {{.type = "FailVolume", .target = "shop/a", .requested = 5s, .ended = 50s}};
  see("a", 45s, 4, false);
  EXPECT_TRUE(tracker.shortages(110s, run.faults).at(0).backs_off);
  EXPECT_FALSE(tracker.shortages(110s, run.faults).at(0).crashing);
  see("a", 120s, 5, true);
  EXPECT_FALSE(tracker.shortages(121s, run.faults).at(0).crashing);
  see("a", 125s, 5, false);
  EXPECT_TRUE(tracker.shortages(130s, run.faults).at(0).crashing);
}

TEST_F(TrackedPods, a_kill_may_have_been_decided_one_grace_period_earlier) {
  const auto pod = R"({"metadata": {"uid": "a"},
    "spec": {"terminationGracePeriodSeconds": 30, "containers": [{"livenessProbe": {}}]},
    "status": {"containerStatuses": [{"state": {"terminated": {"exitCode": 137}}}]}})";
  tracker.update(json::parse_or_null(pod), false, 50s, run);
  EXPECT_EQ(run.deaths.all.at(0).within.from, 20s);
  EXPECT_EQ(run.deaths.all.at(0).cause, DeathCause::killed);
}

TEST_F(TrackedPods, an_event_before_or_after_a_death_names_the_failed_probe) {
  const auto stop = [&](const char* why, Duration now) {
    tracker.note_stop(json::Members{{"involvedObject", json::Members{{"uid", "a"}}},
                                    {"message", fmt::format("Container  {}", why)}},
                      now, run);
  };
  stop("failed liveness probe, will be restarted", 10s);
  see("a", 20s, 1, true);
  see("a", 30s, 2, true);
  stop("failed startup probe, will be restarted", 31s);
  stop("failed postStart hook", 39s);
  see("a", 40s, 3, true);
  EXPECT_EQ(run.deaths.all.at(0).failed_probe, "liveness");
  EXPECT_EQ(run.deaths.all.at(1).failed_probe, "startup");
  EXPECT_EQ(run.deaths.all.at(2).failed_probe, "");
}

TEST_F(TrackedPods, only_a_folder_that_was_not_provisioned_is_one_of_the_host) {
  const auto volumes = R"({"items": [
    {"spec": {"local": {}, "claimRef": {"namespace": "shop", "name": "manual"}}},
    {"spec": {"local": {}, "claimRef": {"namespace": "shop", "name": "provisioned"}},
     "metadata": {"annotations": {"pv.kubernetes.io/provisioned-by": "x"}}}]})";
  tracker.note_volumes(json::parse_or_null(volumes), run);
  EXPECT_EQ(run.host_paths.at(""), "shop/manual");
}

TEST_F(TrackedPods, readiness_is_known_when_the_probe_has_had_time_to_fail) {
  run.faults = {{.type = "FreezePod", .node = "n1", .target = "shop/a", .ended = 10s}};
  EXPECT_EQ(tracker.readiness_known_at(run.faults), 25s);
  see("a", 12s, 1, true);
  EXPECT_EQ(tracker.readiness_known_at(run.faults), 0s);
}

TEST_F(TrackedPods, a_pod_that_was_broken_before_does_not_count) {
  see("broken", 5s, 1, false);
  EXPECT_TRUE(recovered(5s));
  EXPECT_TRUE(run.deaths.all.empty());
}

TEST_F(TrackedPods, a_lost_pod_needs_a_replacement_unless_its_owner_was_scaled_down) {
  see("a", 5s, 0, true, true);
  EXPECT_FALSE(recovered(9s));
  see("b", 10s, 0, true);
  EXPECT_TRUE(recovered(12s));
  tracker.replace({}, 13s, run);
  EXPECT_FALSE(recovered(20s));
  tracker.scaled_to("Deployment shop/web", 0, 20s, run);
  EXPECT_TRUE(recovered(20s));
}

}  // namespace
}  // namespace shoal::chaos
