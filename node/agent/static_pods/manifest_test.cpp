#include "node/agent/static_pods/manifest.hpp"

#include <gtest/gtest.h>

#include "schema/base/random.hpp"
#include "schema/kinds/common/behaviour.hpp"

namespace shoal::agent {
namespace {

std::string manifest(const std::string& more = "") {
  return "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: a, image: "
         "b}], " +
         more + "}}";
}

TEST(Manifests, the_uid_depends_on_the_content_and_the_node) {
  const auto uid = [](const std::string& text, const char* node) {
    return parse_static_pod(text, node)->metadata.uid;
  };
  EXPECT_TRUE(is_static_uid(uid(manifest(), "n1")));
  EXPECT_EQ(uid(manifest(), "n1"), uid("# comment\n" + manifest(), "n1"));
  EXPECT_NE(uid(manifest(), "n1"), uid(manifest(), "n2"));
  EXPECT_NE(uid(manifest(), "n1"), uid(manifest("hostPID: true"), "n1"));
}

TEST(Manifests, errors_name_the_cause) {
  for (const auto& [text, cause] :
       {std::pair(manifest("hostPid: true"), "unknown field"),
        {manifest("restartPolicy: Often"), "spec.restartPolicy"},
        {manifest("imagePullSecrets: [{name: s}]"), "may not reference secrets"},
        {manifest("serviceAccount: s"), "may not reference serviceaccounts"},
        {manifest("volumes: [{name: v, projected: {}}]"), "volumes other than"},
        {"[]", "kind: Pod"}})
    EXPECT_NE(parse_static_pod(text, "n1").status().message().find(cause), std::string::npos)
        << text;
}

TEST(Manifests, damaged_text_is_refused_or_a_complete_pod) {
  Random random(1);
  for (int i = 0; i < 2000; ++i) {
    std::string text = manifest();
    text[random.below(text.size())] = char(random.next());
    const auto pod = parse_static_pod(text, "n1");
    EXPECT_TRUE(!pod.ok() || pod->spec.containers.size() == 1) << text;
  }
}

TEST(Mirrors, end_only_pods_that_can_have_ended) {
  const auto resumed = [](const std::string& policy, bool has_sandbox) {
    core::Pod pod = *parse_static_pod(manifest("restartPolicy: " + policy), "n1"), stored = pod;
    stored.status.phase = "Failed";
    resume_status(pod, stored, has_sandbox);
    return pod.status.phase;
  };
  EXPECT_EQ(resumed("Never", false), "Failed");
  EXPECT_EQ(resumed("Never", true), "Pending");
  EXPECT_EQ(resumed("Always", false), "Pending");
}

TEST(Mirrors, never_replace_other_pods) {
  const core::Pod pod = *parse_static_pod(manifest(), "n1");
  meta::ObjectMeta node;
  node.name = "n1";
  core::Pod ordinary = pod, foreign = pod;
  ordinary.metadata.annotations = {};
  foreign.spec.nodeName = "n2";
  EXPECT_FALSE(*plan_mirror(&pod, &pod, node));
  for (const core::Pod& stored : {ordinary, foreign})
    EXPECT_EQ(plan_mirror(&pod, &stored, node).status().code(), Code::already_exists);
  std::vector<Cause> faults;
  core::Pod::behaviour.validate_update(schema::Box::of(pod), schema::Box::of(ordinary), faults);
  EXPECT_EQ(faults.size(), 1u) << "an update cannot turn a pod into a mirror pod";
}

}  // namespace
}  // namespace shoal::agent
