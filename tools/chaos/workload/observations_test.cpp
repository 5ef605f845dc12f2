#include "tools/chaos/workload/observations.hpp"

#include <gtest/gtest.h>

#include "schema/base/json/lookup.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "tools/chaos/workload/manifests.hpp"

namespace shoal::chaos {
namespace {

using Texts = std::vector<std::string>;

json::Value list_of(const std::string& items) {
  return yaml::parse("items: [" + items + "]").value();
}

Texts waiting_for(int deployment_observed, int set_replicas, const std::string& pods) {
  SampledLists lists;
  lists.deployments = list_of(
      "{metadata: {name: tick, generation: 4}, spec: {replicas: 1}, status: "
      "{observedGeneration: " +
      std::to_string(deployment_observed) + "}}");
  lists.replica_sets = list_of(
      "{metadata: {name: tick-a, generation: 2}, status: "
      "{observedGeneration: 2}, spec: {replicas: " +
      std::to_string(set_replicas) + "}}");
  lists.pods = list_of(pods);
  Sample sample;
  describe_cluster(lists, {}, sample);
  return sample.waiting;
}

TEST(Observations, name_the_controller_for_which_work_waits) {
  EXPECT_EQ(waiting_for(3, 0, ""),
            Texts{"generation 4 of Deployment tick waits for the controller deployment"});
  EXPECT_EQ(waiting_for(4, 1, ""),
            Texts{"generation 2 of ReplicaSet tick-a waits for the controller replicaset"});
  EXPECT_EQ(waiting_for(4, 1, "{metadata: {name: p}}"), Texts{"Pod p waits for the scheduler"});
  EXPECT_EQ(waiting_for(4, 1, "{status: {conditions: [{type: PodScheduled, status: 'False'}]}}"),
            Texts{});
}

TEST(Observations, take_the_leader_of_the_highest_term_and_require_healthy_nodes) {
  SampledLists lists;
  lists.peers = list_of(R"(
    {metadata: {name: n1}, status: {role: Leader, term: 8, connected: true, health: Healthy}},
    {metadata: {name: n2}, status: {role: Leader, term: 7, connected: true, health: Stalled}},
    {metadata: {name: witness}, status: {connected: true, health: Healthy}})");
  lists.nodes = list_of("{metadata: {name: n1}, status: {conditions: [{type: Ready, status: x}]}}");
  lists.slices = list_of(R"({endpoints: [{nodeName: n1, conditions: {ready: false}},
                                         {nodeName: n2, conditions: {ready: true}}]})");
  Sample sample{.current = true};
  describe_cluster(lists, {"n1", "n2", "witness"}, sample);
  EXPECT_EQ(sample.leader, "n1");
  EXPECT_FALSE(sample.nodes.at(0).serves);
  EXPECT_TRUE(sample.nodes.at(1).serves);
  Conditions conditions;
  require_healthy_nodes(sample, conditions);
  EXPECT_EQ(conditions.unmet,
            (std::map<std::string, std::string>{{"node n1", "node n1 is not Ready"},
                                                {"node n2", "node n2 is Stalled"}}));
}

TEST(Observations, excuse_an_earlier_problem_only_until_it_has_been_solved_once) {
  std::map<std::string, std::string> earlier{{"node n3", ""}};
  const auto counts = [&](const std::string& subject) {
    Conditions conditions;
    conditions.require(false, subject, "");
    excuse_earlier_problems(earlier, conditions);
    return !conditions.unmet.empty();
  };
  EXPECT_TRUE(counts(reads_subject));
  EXPECT_FALSE(counts("node n3"));
  EXPECT_TRUE(counts("node n2"));
  EXPECT_TRUE(counts("node n3"));
}

TEST(Observations, tell_pods_that_need_time_from_those_that_cannot_start) {
  const auto trouble = [](const std::string& waiting, const std::string& events = "") {
    const auto pods = list_of(
        "{metadata: {labels: {app: web}}, status: {containerStatuses: "
        "[{state: {waiting: " +
        waiting + "}}]}}");
    return pod_group(pods, list_of(events), "web").trouble;
  };
  EXPECT_EQ(trouble("{reason: ContainerCreating}"), "");
  EXPECT_EQ(trouble("{reason: ErrImagePull, message: no such host}"), "ErrImagePull: no such host");
  EXPECT_EQ(trouble("{reason: ContainerCreating}",
                    "{reason: FailedFencing, involvedObject: {name: singleton-0}},"
                    "{reason: FailedCreatePodSandBox, involvedObject: {name: web-1}}"),
            "FailedCreatePodSandBox");
}

TEST(Observations, move_only_as_many_web_pods_as_there_are_nodes_without_one) {
  const auto pod = [](const std::string& name, const std::string& node) {
    return "{metadata: {name: " + name + ", labels: {app: web}}, spec: {nodeName: " + node + "}},";
  };
  const auto pods = list_of(pod("a", "n1") + pod("b", "n1") + pod("c", "n1"));
  EXPECT_EQ(crowded_pods(pods, 1), Texts{});
  EXPECT_EQ(crowded_pods(pods, 2), Texts{"b"});
  EXPECT_EQ(crowded_pods(pods, 3), (Texts{"b", "c"}));
}

TEST(Manifests, prefer_real_nodes_and_call_no_service_without_a_pod_network) {
  const auto node = [](const std::string& name, const std::string& runtime,
                       const std::string& address, const std::string& spec = "{}") {
    return "{metadata: {name: " + name + "}, spec: " + spec +
           ", status: {conditions: [{type: Ready, status: 'True'}], nodeInfo: "
           "{containerRuntimeVersion: '" +
           runtime +
           "://1'}, addresses: [{type: InternalIP, "
           "address: " +
           address + "}]}},";
  };
  const auto simulated = node("s", "simulated", "192.0.2.1");
  const auto placement = choose_placement(
      list_of(simulated + node("a", "containerd", "192.0.2.2") +
              node("b", "containerd", "192.0.2.3", "{taints: [{effect: NoSchedule}]}") +
              node("c", "containerd", "192.0.2.4", "{unschedulable: true}")));
  EXPECT_EQ(placement.nodes, Texts{"a"});
  EXPECT_EQ(placement.no_calls, "");
  EXPECT_EQ(choose_placement(list_of(simulated)).no_calls,
            "the pods of this cluster are simulated");
  const auto rootless = choose_placement(list_of(node("p", "process", "127.11.0.1")));
  EXPECT_TRUE(rootless.loopback && rootless.processes && !rootless.no_calls.empty());
}

TEST(Manifests, pass_a_url_unchanged_to_the_callers) {
  const auto manifest = json::parse_or_null(
      caller_manifest({"busybox", 1, {"n1"}}, {{"http://a/$(POD_IP)\"'", "a", 250ms, 1500ms}}));
  const auto& pod = json::at(json::at(json::at(manifest, "spec"), "template"), "spec");
  const auto& command = json::list_at(json::list_at(pod, "containers").at(0), "command");
  EXPECT_EQ(json::Array(command.end() - 5, command.end()),
            (json::Array{"0", "0.250", "2", "http://a/$$(POD_IP)\"'", "a"}));
}

TEST(Observations, only_invariants_that_broke_before_the_run_are_excused) {
  const auto conditions_at = [](const std::string& count) {
    Conditions conditions;
    require_intact_invariants("n1", "up 1\nshoal_invariants_broken_total " + count + "\nz 1\n",
                              conditions);
    return conditions;
  };
  EXPECT_TRUE(conditions_at("0").unmet.empty());
  auto earlier = conditions_at("1").unmet;
  Conditions same = conditions_at("1"), more = conditions_at("2"), unread;
  excuse_earlier_problems(earlier, same);
  EXPECT_TRUE(same.unmet.empty());
  excuse_earlier_problems(earlier, more);
  EXPECT_EQ(more.unmet.size(), 1u);
  require_intact_invariants("n1", "", unread);
  EXPECT_EQ(unread.unmet.size(), 1u);
}

}  // namespace
}  // namespace shoal::chaos
