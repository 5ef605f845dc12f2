#include "node/agent/resources/admission.hpp"

#include <gtest/gtest.h>

#include "schema/codec/yaml/yaml.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::agent {
namespace {

template <class T>
T object_of(const std::string& yaml) {
  T object;
  auto tree = yaml::parse(yaml);
  EXPECT_TRUE(tree.ok());
  EXPECT_TRUE(schema::decode_json_tree(*tree, T::descriptor(), &object).ok());
  return object;
}

core::Pod pod(const std::string& name, const std::string& spec) {
  auto made = object_of<core::Pod>("spec: {" + spec + "}");
  made.metadata.namespace_ = "default";
  made.metadata.name = name;
  made.metadata.uid = "u-" + name;
  return made;
}

std::string asks(const std::string& amounts) {
  return "containers: [{name: app, resources: {requests: {" + amounts + "}}}]";
}

class Admitted : public testing::Test {
 protected:
  Admitted() {
    admission_.see_node(object_of<core::Node>(
        "metadata: {name: n1, labels: {disk: fast}}\n"
        "spec: {taints: [{key: ill, effect: NoExecute}, {key: full, effect: NoSchedule}]}\n"
        "status: {allocatable: {cpu: '2', memory: 1Gi, pods: '3'}}"));
  }
  std::string see(core::Pod pod) {
    pod.spec.tolerations.resize(1);
    pod.spec.tolerations[0].key = "ill";
    pod.spec.tolerations[0].operator_ = "Exists";
    return see_as_it_is(pod);
  }
  std::string see_as_it_is(const core::Pod& pod, bool runs = false) {
    auto rejection = admission_.see(pod, runs);
    return rejection ? rejection->reason + ": " + rejection->message : "admitted";
  }
  Admission admission_;
};

TEST_F(Admitted, pods_use_resources_until_they_have_finished) {
  EXPECT_EQ(see(pod("a", asks("cpu: '1500m'"))), "admitted");
  EXPECT_EQ(see(pod("a", asks("cpu: '1500m'"))), "admitted") << "it is seen twice, and fits once";
  const std::string full =
      "OutOfcpu: Node didn't have enough resource: cpu, requested: 1000, used: 1500, capacity: "
      "2000";
  EXPECT_EQ(see(pod("b", asks("cpu: '1'"))), full);
  auto done = pod("a", asks("cpu: '1500m'"));
  done.status.phase = "Succeeded";
  EXPECT_EQ(see(done), "admitted");
  EXPECT_EQ(see(pod("b", asks("cpu: '1'"))), "admitted");
  admission_.forget("default/b");
  EXPECT_EQ(see(pod("c", asks("cpu: '2'"))), "admitted");
}

TEST_F(Admitted, a_resize_needs_room) {
  auto resize = [&](const std::string& amounts) {
    return admission_.allocate(pod("a", asks(amounts))).pending.value_or(Rejection{"ok"}).reason;
  };
  see(pod("a", asks("cpu: 1")));
  see(pod("b", asks("cpu: 1")));
  EXPECT_EQ(resize("cpu: 3"), "Infeasible");
  EXPECT_EQ(resize("cpu: 2"), "Deferred");
  admission_.forget("default/b");
  EXPECT_EQ(resize("cpu: 2"), "ok");
  EXPECT_NE(see(pod("b", asks("cpu: 1"))), "admitted");
}

TEST_F(Admitted, running_pods_are_never_rejected) {
  EXPECT_EQ(see_as_it_is(pod("a", asks("cpu: 64")), true), "admitted");
  auto started = pod("b", asks("cpu: 64"));
  started.status.startTime = api::Time::from_unix_s(1);
  EXPECT_EQ(see_as_it_is(started), "admitted");
}

TEST_F(Admitted, a_new_pod_with_the_same_name_is_checked_again) {
  EXPECT_EQ(see(pod("a", asks("cpu: 1"))), "admitted");
  auto next = pod("a", asks("cpu: 3"));
  next.metadata.uid = "another";
  EXPECT_EQ(see(next),
            "OutOfcpu: Node didn't have enough resource: cpu, requested: 3000, used: 0, capacity: "
            "2000");
}

TEST_F(Admitted, rejections_have_the_messages_of_the_kubelet) {
  EXPECT_EQ(
      see(pod("memory", asks("memory: 2Gi"))),
      "OutOfmemory: Node didn't have enough resource: memory, requested: 2147483648, used: 0, "
      "capacity: 1073741824");
  EXPECT_EQ(see(pod("label", "nodeSelector: {disk: slow}")),
            "NodeAffinity: Predicate NodeAffinity failed: node(s) didn't match Pod's node "
            "affinity/selector");
  EXPECT_EQ(see_as_it_is(pod("taint", "")),
            "TaintToleration: Predicate TaintToleration failed: node(s) had untolerated taint(s)");
  EXPECT_EQ(see(pod("windows", "os: {name: windows}")),
            "PodOSNotSupported: Failed to admit pod as the OS field doesn't match node OS");
  EXPECT_EQ(see(pod("sysctl", "securityContext: {sysctls: [{name: kernel.panic, value: '1'}]}")),
            "SysctlForbidden: forbidden sysctl: \"kernel.panic\" not allowlisted");
  const std::string port =
      "containers: [{name: app, ports: [{containerPort: 80, hostPort: 8080}]}]";
  EXPECT_EQ(see(pod("first", port)), "admitted");
  EXPECT_EQ(see(pod("second", port)),
            "NodePorts: Predicate NodePorts failed: node(s) didn't have free ports for the "
            "requested pod ports");
  EXPECT_EQ(see(pod("2", "")), "admitted");
  EXPECT_EQ(see(pod("3", "")), "admitted");
  EXPECT_EQ(
      see(pod("4", "")),
      "OutOfpods: Node didn't have enough resource: pods, requested: 1, used: 3, capacity: 3");
}

}  // namespace
}  // namespace shoal::agent
