// Tests unsettled() with a settled cluster and with each kind of difference.

#include "cluster-tests/sim/checkers/deployments.hpp"

#include <gtest/gtest.h>

namespace shoal::sim {
namespace {

const DesiredStates desired_states{{"web", DesiredState{2, "v2"}}, {"old", std::nullopt}};

WorkloadFacts settled() {
  WorkloadFacts facts;
  facts.deployments = {{"web", "d1", 3, 3, 2, 2, 2}};
  facts.replica_sets = {{"r1", "d1"}, {"r2", "d1"}};
  facts.pods = {{"web-1", "p1", "r2", "n1", "v2", true, false},
                {"web-2", "p2", "r2", "n2", "v2", true, false}};
  return facts;
}

TEST(Deployments, settle) {
  EXPECT_EQ(unsettled(desired_states, settled()), "");
}

TEST(Deployments, that_have_not_settled_are_reported) {
  const std::pair<const char*, void (*)(WorkloadFacts&)> faults[] = {
      {"missing", [](auto& facts) { facts = {}; }},
      {"should have been deleted", [](auto& facts) { facts.deployments.push_back({"old", "d2"}); }},
      {"generation 2 of 3", [](auto& facts) { facts.deployments[0].observed_generation = 2; }},
      {"1 available", [](auto& facts) { facts.deployments[0].available = 1; }},
      {"a replica set remains", [](auto& facts) { facts.replica_sets.push_back({"r3", "d2"}); }},
      {"without an owner", [](auto& facts) { facts.pods[0].owner = "r3"; }},
      {"there are 3", [](auto& facts) { facts.pods.push_back(facts.pods[0]); }},
      {"there are 1", [](auto& facts) { facts.pods.pop_back(); }},
      {"is still terminating", [](auto& facts) { facts.pods[0].ending = true; }},
      {"has no node", [](auto& facts) { facts.pods[0].node.clear(); }},
      {"is not ready", [](auto& facts) { facts.pods[0].ready = false; }},
      {"old image", [](auto& facts) { facts.pods[0].image = "v1"; }}};
  for (const auto& [why, break_it] : faults) {
    auto facts = settled();
    break_it(facts);
    EXPECT_NE(unsettled(desired_states, facts).find(why), std::string::npos)
        << why << ": " << unsettled(desired_states, facts);
  }
}

TEST(Deployments, a_pod_that_changes_its_node_is_reported) {
  Violations violations;
  PodFacts pod{"web-1", "p1", "r2", "", "v2", false, false};
  auto bound = pod;
  bound.node = "n1";
  pod_bound_once(pod, bound, violations);
  auto moved = bound;
  moved.node = "n2";
  auto another = moved;
  another.uid = "p9";
  pod_bound_once(bound, another, violations);
  EXPECT_TRUE(violations.empty());
  pod_bound_once(bound, moved, violations);
  EXPECT_EQ(violations.all().at(0).checker, "pod_bound_once");
}

}  // namespace
}  // namespace shoal::sim
