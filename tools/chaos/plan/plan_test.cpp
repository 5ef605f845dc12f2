#include "tools/chaos/plan/plan.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <set>
#include <sstream>

#include "schema/base/golden/golden.hpp"
#include "tools/chaos/plan/describe.hpp"
#include "tools/chaos/plan/fit.hpp"
#include "tools/chaos/plan/game_day.hpp"

namespace shoal::chaos {
namespace {

// Each word is the role of a node n1, n2, ..., or "local", or "off" for faults on the last node.
// "website" lets the last node host an external controller.
// Node number N is in zone zN and runs the pod shop/web-N. Only n1 hosts controllers.
ClusterInventory cluster_of(const std::string& words) {
  ClusterInventory cluster;
  std::istringstream in(words);
  for (std::string word; in >> word;) {
    cluster.local |= word == "local";
    if (word == "off") cluster.nodes.back().allows_faults = false;
    if (word == "website") {
      const std::string branch = cluster.nodes.back().name + "/controllers/website/";
      cluster.actors.push_back({branch + "shard-0", "ExternalControllerActor"});
      cluster.actors.push_back({branch + "default/web", "WorkloadActor"});
      cluster.actors.push_back({branch + "default/web/backup", "ProxyActor"});
    }
    if (word == "local" || word == "off" || word == "website") continue;
    const std::string number = std::to_string(cluster.nodes.size() + 1), name = "n" + number;
    cluster.nodes.push_back({name, word});
    cluster.nodes.back().labels["zone"] = "z" + number;
    for (const char* path : {"agent", "api/watches", "controllers/deployment/shard-0",
                             "controllers/replicaset/shard-0", "controllers/endpointslice/shard-0",
                             "disk/apply", "peer-listener", "proposer", "raft", "scheduler"})
      cluster.actors.push_back({name + "/" + path, "Actor"});
    cluster.pods.push_back({"shop", "web-" + number, "uid", name});
    cluster.pods.back().labels["app"] = "web";
    if (name != "n1") cluster.pods.back().controller = "StatefulSet";
  }
  cluster.nodes.front().shards = {"deployment-0", "replicaset-0", "endpointslice-0", "scheduler"};
  return cluster;
}

Status without_containerd(const live::FaultSpec& spec) {
  return spec.process == "containerd" ? Status(Code::invalid, "the node has no containerd")
                                      : Status();
}

// cluster ROLES       sets the cluster
// plan                prints the plan of the game day in the next lines
// targets [force]     fits it to the cluster, and prints the targets of each step
// left-out PRESET     prints the steps that the cluster cannot carry out
class PlanStory {
 public:
  std::string run(const golden::Block& block) {
    const std::string& command = block.command();
    const std::string rest = command.substr(command.find(' ') + 1);
    if (command.starts_with("cluster ")) {
      cluster_ = cluster_of(rest);
      return "ok\n";
    }
    auto day =
        command.starts_with("left-out ") ? preset_game_day(rest) : parse_game_day(block.body());
    if (!day.ok()) return day.status().message() + "\n";
    ChaosPlan plan{std::move(*day), 1};
    if (command == "plan") return plan_text(plan);
    const Status fitted = fit_to_cluster(plan, cluster_, rest == "force", without_containerd);
    if (!fitted.ok()) return fitted.message() + "\n";
    if (!plan.day.adapts) return targets_text(plan);
    std::string text = fmt::format("{} steps remain\n", plan.day.steps.size());
    for (const auto& line : plan.left_out) text += line + "\n";
    return text;
  }

 private:
  std::string targets_text(const ChaosPlan& plan) const {
    std::string text;
    for (size_t index = 0; const auto planned = planned_step(plan, index); ++index) {
      const auto targets = choose_targets(*planned->step, cluster_, planned->choice);
      for (const auto& target : targets.value())
        text += fmt::format("{}: {}\n", index + 1, describe_fault(target.spec));
    }
    return text;
  }

  ClusterInventory cluster_;
};

TEST(ChaosPlan, stories) {
  EXPECT_EQ(golden::check_stories<PlanStory>("testdata"), "");
}

TEST(ChaosPlan, the_presets_have_every_type_of_fault_and_touch_only_their_own_pods) {
  const auto all = preset_game_day("all");
  ASSERT_TRUE(all.ok()) << all.status().message();
  std::set<std::string> missing = {power_off_type};
  // The run's own pods write to no volume, and many kernels cannot delay packets.
  for (const auto& type : live::fault_types())
    if (!(type.required & live::fault_volume) && type.name != "DelayPodNetwork")
      missing.emplace(type.name);
  for (const auto& step : all->steps)
    for (const auto& fault : step.faults) {
      missing.erase(fault.spec.type);
      EXPECT_EQ(fault.select.own_pods, !fault.select.pods.empty()) << describe_step(step);
    }
  EXPECT_EQ(missing, std::set<std::string>());
  size_t steps = 0;
  for (const auto& preset : presets())
    if (preset.name != "all") steps += preset_game_day(preset.name)->steps.size();
  EXPECT_EQ(steps, all->steps.size());
  std::set<live::FaultFamily> early;
  for (const auto& step : std::span(all->steps).first(6))
    for (const auto& fault : step.faults)
      early.insert(live::find_fault_type(fault.spec.type)->family);
  for (const auto& type : live::fault_types())
    EXPECT_TRUE(early.contains(type.family)) << type.name;
}

TEST(ChaosPlan, selectors_and_the_preset_reach_the_actors_of_external_controllers) {
  const ClusterInventory cluster = cluster_of("Leader Voter website Voter");
  const auto target_of = [&](const GameStep& step) {
    const live::FaultSpec spec = choose_targets(step, cluster, 1).value().front().spec;
    return spec.actor;
  };
  std::vector<std::string> reached;
  const GameDay preset = *preset_game_day("actors");
  for (const auto& step : preset.steps)
    if (step.is_optional()) reached.push_back(target_of(step));
  EXPECT_EQ(reached, (std::vector<std::string>{"n2/controllers/website/shard-0",
                                               "n2/controllers/website/default/web/backup"}));
  const auto day =
      parse_game_day("steps:\n- {fault: KillActor, hosts: website, actor: raft, duration: 5s}");
  EXPECT_EQ(target_of(day.value().steps.front()), "n2/raft");
}

TEST(ChaosPlan, limits_and_budgets_count_what_is_already_down) {
  ClusterInventory cluster = cluster_of("Leader Voter Voter");
  const auto allows = [&](const std::string& type, DamageLimits limits, bool force = false) {
    const auto day = parse_game_day("steps: [{fault: " + type +
                                    ", node: n1, pods: app=web, namespace: shop, duration: 5s}]");
    const auto targets = choose_targets(day.value().steps[0], cluster, 1);
    return check_damage(targets.value(), cluster, limits, force).ok();
  };
  cluster.budgets = {{"shop/web", 2, cluster.pods}};
  EXPECT_TRUE(allows("KillPod", {.pods = 1}));
  cluster.missing_pods = 1;
  EXPECT_FALSE(allows("KillPod", {.pods = 1}, true));
  cluster.budgets[0].ready.pop_back();
  EXPECT_FALSE(allows("KillPod", {}));
  EXPECT_FALSE(allows("PauseNode", {}));
  EXPECT_TRUE(allows("StressCPU", {}));
  EXPECT_TRUE(allows("PauseNode", {.nodes = 1}, true));
  cluster.nodes[2].problem = "is dead";
  EXPECT_FALSE(allows("PauseNode", {.nodes = 1}, true));
}

TEST(ChaosPlan, a_budget_leaves_a_drain_to_the_api_and_a_disposable_cluster_to_the_faults) {
  ClusterInventory cluster = cluster_of("Leader Voter Voter");
  cluster.budgets = {{"shop/web", 2, cluster.pods}};
  const auto allows = [&](const std::string& step) {
    const auto targets =
        choose_targets(parse_game_day("steps: [" + step + "]")->steps[0], cluster, 1);
    return check_damage(targets.value(), cluster, {}, false).ok();
  };
  const std::string drain = "{fault: DrainNode, node: n2, duration: 5s}";
  const std::string kill = "{fault: KillPod, pod: web-3, namespace: shop, duration: 5s}";
  EXPECT_FALSE(allows("{parallel: [" + drain + ", " + kill + "]}"));
  cluster.budgets[0].needed = 3;
  EXPECT_TRUE(allows(drain));
  EXPECT_FALSE(allows(kill));
  cluster.disposable = true;
  EXPECT_TRUE(allows(kill));
}

TEST(ChaosPlan, presets_take_the_node_of_the_singleton_away_in_their_first_minute) {
  for (const char* name : {"leader", "network", "all"}) {
    ChaosPlan plan{*preset_game_day(name), 1};
    plan.day.length = 1min;
    EXPECT_NE(plan_text(plan).find("a node running app=singleton"), std::string::npos) << name;
  }
}

TEST(ChaosPlan, a_seed_repeats_its_plan_and_its_choices) {
  GameDay day = *preset_game_day("all");
  day.shuffled = true;
  const ChaosPlan one{day, 1}, again{day, 1}, other{day, 2};
  EXPECT_EQ(plan_json(one), plan_json(again));
  EXPECT_EQ(planned_step(one, 500)->choice, planned_step(again, 500)->choice);
  EXPECT_NE(*plan_json(one).find("steps"), *plan_json(other).find("steps"));
  std::set<const GameStep*> second_round;
  for (size_t i = 0; i < day.steps.size(); ++i)
    second_round.insert(planned_step(one, day.steps.size() + i)->step);
  EXPECT_EQ(second_round.size(), day.steps.size());
}

TEST(ChaosPlan, patterns_match_names_and_paths) {
  EXPECT_TRUE(matches_path("api/requests-*", "api/requests-0"));
  EXPECT_TRUE(matches_path("*/*/shard-0", "controllers/job/shard-0"));
  EXPECT_TRUE(matches_path("**/shard-0", "controllers/job/shard-0"));
  EXPECT_TRUE(matches_path("raft*", "raft"));
  EXPECT_FALSE(matches_path("*/shard-0", "controllers/job/shard-0"));
  EXPECT_FALSE(matches_path("api", "api/watches"));
  EXPECT_FALSE(matches_path("watches", "api/watches"));
}

}  // namespace
}  // namespace shoal::chaos
