// Pods that the API accepts, but whose scheduling would take seconds or hours without a limit.

#include <gtest/gtest.h>

#include "actors/scheduler/scheduler_state.hpp"
#include "actors/scheduler/testing/notation.hpp"
#include "storage/objects/key.hpp"

namespace shoal::scheduler {
namespace {

// Joins `count` copies of the text. '#' stands for the number of the copy.
std::string list_of(size_t count, const std::string& text) {
  std::string list;
  for (size_t i = 0; i < count; ++i) {
    list += i == 0 ? "" : ", ";
    for (const char c : text) list += c == '#' ? std::to_string(i) : std::string(1, c);
  }
  return list;
}

std::string absent_labels(size_t count) {
  return "{matchExpressions: [" + list_of(count, "{key: k#, operator: DoesNotExist}") + "]}";
}

class CostlyPods : public ::testing::Test {
 protected:
  template <class T>
  void put(T object) {
    const auto& metadata = object.metadata;
    const auto key =
        objects::key_of(objects::View::kind_of<T>(), metadata.namespace_, metadata.name);
    state_.see(key, std::make_shared<const schema::Box>(schema::Box::of(std::move(object))), {});
  }
  void nodes(size_t count, const std::string& words = "") {
    for (size_t i = 0; i < count; ++i)
      put(testing::node_of("n" + std::to_string(i) + " " + words).value());
  }
  // Each pod is a class of its own. With `on_nodes`, they are bound to that many nodes in turn.
  void pods(size_t count, const std::string& words, size_t on_nodes = 0) {
    auto pod = testing::pod_of(words).value();
    const std::string name = pod.metadata.name;
    for (size_t i = 0; i < count; ++i) {
      pod.metadata.labels["name"] = pod.metadata.name = name + std::to_string(i);
      if (on_nodes) pod.spec.nodeName = "n" + std::to_string(i % on_nodes);
      put(pod);
    }
  }
  void object(const std::string& words) {
    auto made = testing::object_of(words).value();
    state_.see(made.key, std::make_shared<const schema::Box>(std::move(made.box)), {});
  }
  std::vector<Decision> round() { return schedule(state_.cluster, state_.queue.take({}, 500), {}); }
  // The first pod is refused, and is the only one of its round.
  void expect_too_expensive() {
    const auto decisions = round();
    ASSERT_EQ(decisions.size(), 1u);
    ASSERT_TRUE(decisions[0].diagnosis);
    EXPECT_NE(decisions[0].diagnosis->message.find("too much work"), std::string::npos)
        << decisions[0].diagnosis->message;
    EXPECT_TRUE(decisions[0].victims.empty());
  }
  int64_t steps() const { return state_.cluster.work.steps(); }

  SchedulerState state_;
};

TEST_F(CostlyPods, node_affinity_for_each_spread_constraint_and_node) {
  nodes(1000);
  pods(2, "p {topologySpreadConstraints: [" +
              list_of(64, "{topologyKey: k#, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}") +
              "], affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
              "{nodeSelectorTerms: [" +
              absent_labels(4000) + "]}}}}");
  expect_too_expensive();
}

TEST_F(CostlyPods, pod_affinity_for_each_placed_pod) {
  nodes(100);
  pods(3000, "placed", 100);
  pods(2, "p {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [" +
              list_of(64, "{topologyKey: k#, labelSelector: " + absent_labels(64) + "}") + "]}}}");
  expect_too_expensive();
}

TEST_F(CostlyPods, an_aborted_preemption_deletes_no_pods) {
  nodes(1, "cpu=2 pods=3000");
  pods(2000, "low cpu=1m", 1);
  pods(2,
       "p cpu=1 priority=9 {affinity: {nodeAffinity: "
       "{requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [" +
           absent_labels(4000) + "]}}}}");
  expect_too_expensive();
}

TEST_F(CostlyPods, a_group_shares_one_limit) {
  nodes(100);
  pods(20,
       "p group=g/20 {affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
       "{nodeSelectorTerms: [" +
           absent_labels(4000) + "]}}}}");
  for (const auto& decision : round()) {
    ASSERT_TRUE(decision.diagnosis);
    EXPECT_NE(decision.diagnosis->message.find("too much work"), std::string::npos);
  }
  EXPECT_EQ(state_.cluster.pods(), 0u);
}

TEST_F(CostlyPods, claims_for_each_volume) {
  nodes(1);
  object("storageclasses late {provisioner: x, volumeBindingMode: WaitForFirstConsumer}");
  for (int i = 0; i < 1000; ++i) {
    object("persistentvolumes v" + std::to_string(i) +
           " {spec: {storageClassName: late}, status: {phase: Available}}");
    object("persistentvolumeclaims c" + std::to_string(i) + " {spec: {storageClassName: late}}");
  }
  pods(2, "p {volumes: [" + list_of(1000, "{name: v#, persistentVolumeClaim: {claimName: c#}}") +
              "]}");
  expect_too_expensive();
}

TEST_F(CostlyPods, searches_for_devices_end_the_round) {
  nodes(1);
  object("deviceclasses any {}");
  object(
      "resourceslices s {spec: {driver: a.test, allNodes: true, pool: {name: p, "
      "resourceSliceCount: 1}, devices: [" +
      list_of(31, "{name: d#}") + "]}}");
  object("resourceclaims c {spec: {devices: {requests: [" +
         list_of(32, "{name: r#, exactly: {deviceClassName: any, count: 1}}") + "]}}}");
  pods(50, "p {resourceClaims: [{name: c, resourceClaimName: c}]}");
  EXPECT_LE(round().size(), 2u);
}

TEST_F(CostlyPods, placed_pods_do_not_slow_down_another_namespace) {
  nodes(100);
  pods(100,
       "placed ns=other {affinity: {podAntiAffinity: "
       "{requiredDuringSchedulingIgnoredDuringExecution: [" +
           list_of(64, "{topologyKey: k#, labelSelector: {}}") + "]}}}",
       100);
  pods(1, "p");
  EXPECT_FALSE(round().at(0).diagnosis);
  EXPECT_LT(steps(), 5000);
}

TEST_F(CostlyPods, preferences_of_placed_pods_do_not_keep_others_from_being_scheduled) {
  nodes(10);
  pods(100,
       "placed ns=other {affinity: {podAffinity: "
       "{preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: "
       "{topologyKey: k, namespaceSelector: {}, labelSelector: " +
           absent_labels(4000) + "}}]}}}",
       10);
  pods(1, "p");
  EXPECT_FALSE(round().at(0).diagnosis);
  EXPECT_LT(steps(), 600'000);
}

TEST_F(CostlyPods, disruption_budgets_do_not_protect_from_preemption) {
  nodes(1, "cpu=2 pods=3000");
  pods(2000, "low cpu=1m", 1);
  object("poddisruptionbudgets b {spec: {selector: " + absent_labels(4000) + "}}");
  pods(1, "p ns=other cpu=1m priority=9");
  EXPECT_EQ(round().at(0).victims.size(), 1u);
  EXPECT_LT(steps(), 5'000'000);
}

TEST_F(CostlyPods, reasons_stay_short) {
  nodes(10);
  pods(1, "claim claim=" + std::string(100'000, 'x'));
  pods(1, "resources {overhead: {" + list_of(4000, "a.test/r#: 1") + "}}");
  for (const auto& decision : round()) EXPECT_LT(decision.diagnosis->message.size(), 2000u);
}

TEST_F(CostlyPods, a_node_sums_only_the_resources_that_it_offers) {
  nodes(1);
  pods(1, "placed gpu=1 {overhead: {" + list_of(4000, "a.test/r#: 1") + "}}", 1);
  EXPECT_TRUE(state_.cluster.find("n0")->used.others.empty());
  nodes(1, "gpu=1");
  pods(1, "p gpu=1");
  EXPECT_TRUE(round().at(0).diagnosis) << "the placed pod has the new device";
}

TEST_F(CostlyPods, many_huge_pods_fill_their_node) {
  nodes(1);
  pods(1024, "placed memory=8Pi", 1);
  EXPECT_GT(state_.cluster.find("n0")->used.memory_bytes, 0);
  EXPECT_GT(state_.cluster.find("n0")->assumed.memory_bytes, 0);
}

TEST_F(CostlyPods, many_huge_containers_do_not_add_up_to_nothing) {
  core::PodSpec spec = testing::pod_of("p memory=8Pi").value().spec;
  spec.containers.resize(2048, core::Container(spec.containers.at(0)));
  EXPECT_EQ(requests_of(spec).memory_bytes, int64_t{1} << 53);
}

TEST_F(CostlyPods, ordinary_pods_are_far_from_the_limit) {
  nodes(5000, "cpu=1");
  pods(20'000, "low cpu=250m app=web", 5000);
  pods(1,
       "p cpu=500m priority=9 app=web {topologySpreadConstraints: [{topologyKey: "
       "kubernetes.io/hostname, maxSkew: 1, labelSelector: {matchLabels: {app: web}}}]}");
  EXPECT_EQ(round().at(0).victims.size(), 2u);
  EXPECT_LT(steps(), pod_steps_max / 10);
}

}  // namespace
}  // namespace shoal::scheduler
