#include <gtest/gtest.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "tools/chaos/plan/fit.hpp"
#include "tools/chaos/search/explorer.hpp"
#include "tools/chaos/search/shrink.hpp"

namespace shoal::chaos {
namespace {

using DrawnSteps = std::vector<std::vector<FaultTarget>>;

ClusterInventory explored_cluster(bool local) {
  ClusterInventory cluster;
  cluster.local = local;
  cluster.workload_namespace = "own";
  for (const std::string name : {"n1", "n2", "n3"}) {
    cluster.nodes.push_back({name, name == "n2" ? "Leader" : "Voter"});
    cluster.actors.push_back({name + "/raft", "RaftActor", true});
    for (int i = 0; i < 50; ++i)
      cluster.actors.push_back({name + "/idle-" + std::to_string(i), "Idle" + std::to_string(i)});
    for (const char* namespace_ : {"own", "default"}) {
      cluster.pods.push_back({namespace_, "web-" + name, "uid", name});
      cluster.pods.back().labels["app"] = "web";
      cluster.pods.back().controller = "StatefulSet";
      cluster.pods.back().has_fixed_name = true;
    }
  }
  cluster.pods.push_back({"own", "singleton", "uid", "n1"});
  cluster.pods.back().labels["app"] = "singleton";
  cluster.pods.back().controller = "StatefulSet";
  cluster.actors.push_back({"n3/only-here", "RareActor"});
  return cluster;
}

// About as many steps as in ten minutes.
DrawnSteps draw_steps(Explorer& explorer, const ClusterInventory& cluster) {
  DrawnSteps steps;
  for (uint64_t choice = 0; choice < 60; ++choice) {
    const GameStep step = explorer.draw(cluster, choice, [&](const auto& targets) {
      return check_damage(targets, cluster, {.keep_quorum = false}, false);
    });
    steps.push_back(*choose_targets(step, cluster, choice));
  }
  return steps;
}

TEST(ExplorerTest, ReachesAllTypesAndKindsButNoPodOfTheUser) {
  Explorer explorer(
      *parse_game_day("steps: [{fault: FillVolume, workload: web, volume: data, duration: 1s}]"),
      1);
  std::vector<FaultRecord> records;
  for (const auto& step : draw_steps(explorer, explored_cluster(true)))
    for (const auto& target : step) {
      EXPECT_TRUE(!target.spec.pod || target.spec.pod->namespace_ == "own");
      records.push_back({.type = target.spec.type, .actor_type = target.actor_type});
      records.back().had_effect = target.spec.type != "FailDNS";
    }
  const json::Value coverage = explorer.coverage(records);
  using Names = std::vector<std::string>;
  EXPECT_EQ(json::texts_at(coverage, {"faultTypes", "missed"}), Names{"FailDNS"});
  EXPECT_EQ(json::texts_at(coverage, {"actorKinds", "missed"}), Names{});
}

TEST(ExplorerTest, RestartsAllNodesOnlyInALocalCluster) {
  const auto restarts_all = [](const std::vector<FaultTarget>& step) {
    return std::ranges::count_if(step, [](const FaultTarget& target) {
             return target.spec.type == "KillProcess" && target.spec.process == "shoald";
           }) == 3;
  };
  for (const bool local : {false, true}) {
    Explorer explorer(*preset_game_day("all"), 1);
    EXPECT_EQ(std::ranges::any_of(draw_steps(explorer, explored_cluster(local)), restarts_all),
              local);
  }
}

// Only these outages show whether a node's controllers move in time.
TEST(ExplorerTest, HangsAndPausesAHostOfControllersInEachRound) {
  ClusterInventory cluster = explored_cluster(true);
  cluster.nodes.front().shards = {"deployment-0", "replicaset-0", "scheduler"};
  for (uint64_t seed = 0; seed < 10; ++seed) {
    Explorer explorer(*preset_game_day("all"), seed);
    DrawnSteps steps = draw_steps(explorer, cluster);
    steps.resize(19);  // one round
    std::set<std::string> outages;
    for (const auto& step : steps)
      for (const auto& fault : step)
        if (Duration(fault.spec.duration.ns()) == 11s) outages.insert(fault.spec.type);
    EXPECT_EQ(outages, (std::set<std::string>{"HangDisk", "PauseNode"})) << seed;
  }
}

TEST(ExplorerTest, AttacksATargetGracefullyAndForLong) {
  const GameDay target = *parse_game_day(R"(steps:
- {fault: KillPod, pods: app=web, duration: 30s}
- {fault: SlowVolume, pods: app=web, volume: data, delay: 1s, duration: 5s})");
  for (uint64_t seed = 0; seed < 10; ++seed) {
    Explorer explorer(target, seed, true);
    DrawnSteps steps = draw_steps(explorer, explored_cluster(true));
    steps.resize(3 + 14);  // the first kills, and one round
    std::set<std::string> killed_first, types;
    for (const auto& step : std::span(steps).first(3))
      if (step.size() == 1 && step[0].spec.type == "KillPod") killed_first.insert(step[0].pod);
    EXPECT_EQ(killed_first.size(), 3u);
    int faults = 0, of_pods = 0, lasting = 0;
    for (const auto& step : steps)
      for (const auto& fault : step) {
        ++faults;
        of_pods += fault.spec.pod && fault.spec.pod->namespace_ == "default";
        lasting += Duration(fault.spec.duration.ns()) == 45s;
        types.insert(fault.spec.type);
      }
    EXPECT_GT(3 * of_pods, 2 * faults);
    EXPECT_GT(lasting, 0);
    EXPECT_TRUE(types.contains("RollingRestart") && types.contains("DrainNode"));
    EXPECT_TRUE(types.contains("DeletePod") || types.contains("EvictPod"));
  }
}

// Step N begins after N seconds.
Result<Replay> recorded_replay(Duration until) {
  const ChaosPlan plan{*parse_game_day(R"(
for: 1m
probes: ["true"]
steps:
- {fault: KillActor, actor: "**", duration: 9s}
- {fault: HangDisk, node: follower-2, duration: 8s}
- wait: 3s
- parallel:
  - {fault: PauseNode, node: follower-1, duration: 2s}
  - {fault: CutLink, node: leader, after: 1s, duration: 8s}
- {fault: FailDisk, duration: 2s})")};
  json::Array steps;
  for (const auto& step : plan.day.steps)
    record_step(step, *choose_targets(step, explored_cluster(true), 1), explored_cluster(true),
                1s * (std::ssize(steps) + 1), steps);
  chaos::Run run;
  run.plan.set("replay", replay_json(plan.day, steps));
  return read_replay(run, until);
}

bool has_text(const Schedule& schedule, const char* text) {
  return game_day_text({}, schedule).find(text) != std::string::npos;
}

TrialResult violated_if(bool condition) {
  return condition ? TrialResult::violated : TrialResult::not_violated;
}

TEST(ShrinkTest, KeepsOnlyTheFaultsAndTheTimeThatTheViolationNeeds) {
  const Replay replay = *recorded_replay(4500ms);
  EXPECT_FALSE(has_text(replay.by_selector, "FailDisk"));
  const auto trial = [](const Schedule& schedule) {
    return violated_if(has_text(schedule, "HangDisk") && has_text(schedule, "CutLink") &&
                       !has_text(schedule, "follower-2, duration: 2s"));
  };
  const Shrunk shrunk = shrink(replay, trial, trial);
  EXPECT_EQ(game_day_text(replay.settings, shrunk.schedule), R"(name: game day
probes:
- "true"
steps:
- {fault: HangDisk, node: follower-2, duration: 4s}
- {fault: CutLink, node: leader, duration: 1s}
)");
  EXPECT_TRUE(shrunk.complete);
  EXPECT_EQ(shrunk.violations, measuring_trials);
}

TEST(ShrinkTest, FindsARareViolationThatDependsOnTheNameOfANode) {
  int chances = 0;
  const auto trial = [&](const Schedule& schedule) {
    return violated_if(has_text(schedule, "HangDisk, node: n3") && ++chances % 3 == 0);
  };
  const Shrunk shrunk = shrink(*recorded_replay(1min), trial, trial);
  EXPECT_EQ(shrunk.schedule.size(), 1u);
  EXPECT_TRUE(shrunk.violations == 1 || shrunk.violations == 2);
}

TEST(ShrinkTest, PinsThePodThatHasTheRoleInANewInstallation) {
  const GameDay day = *parse_game_day(R"(steps:
- parallel:
  - {fault: KillActor, actor: raft, count: 2, duration: 9s}
  - {fault: KillPod, pods: app=web, duration: 9s})");
  const ClusterInventory cluster = explored_cluster(true);
  json::Array steps;
  record_step(day.steps[0], *choose_targets(day.steps[0], cluster, 1), cluster, 1s, steps);
  chaos::Run run;
  run.plan.set("replay", replay_json(day, steps));
  for (const char* primary : {"pod: web-n1", "pod: web-n2", "pod: web-n3"}) {
    int trials = 0;
    const auto trial = [&](const Schedule& schedule) {
      ++trials;
      return violated_if(has_text(schedule, primary));
    };
    const Shrunk shrunk = shrink(*read_replay(run, 1min), trial, trial);
    EXPECT_EQ(shrunk.schedule.size(), 1u);
    EXPECT_EQ(shrunk.violations, measuring_trials);
    EXPECT_LE(trials, 11);
  }
}

TEST(ShrinkTest, UndoesAShorteningThatWasOnlyLucky) {
  const Shrunk shrunk = shrink(
      *recorded_replay(1min), [](const Schedule&) { return TrialResult::violated; },
      [](const Schedule& schedule) { return violated_if(has_text(schedule, "duration: 2s")); });
  EXPECT_EQ(shrunk.violations, measuring_trials);
}

TEST(ShrinkTest, ClaimsNothingThatNoTrialHasShown) {
  EXPECT_FALSE(recorded_replay(0s).ok());
  const auto never = [](const Schedule&) { return TrialResult::not_violated; };
  EXPECT_TRUE(shrink(*recorded_replay(1min), never, never).schedule.empty());
  int trials = 0;
  const auto once = [&](const Schedule&) {
    return ++trials == 1 ? TrialResult::violated : TrialResult::unavailable;
  };
  const Shrunk shrunk = shrink(*recorded_replay(1min), once, once);
  EXPECT_FALSE(shrunk.schedule.empty() || shrunk.complete);
  EXPECT_EQ(shrunk.trials, 0);
}

}  // namespace
}  // namespace shoal::chaos
