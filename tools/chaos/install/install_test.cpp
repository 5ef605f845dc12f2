#include <gtest/gtest.h>

#include "schema/codec/yaml/yaml.hpp"
#include "tools/chaos/install/readiness.hpp"

namespace shoal::chaos {
namespace {

bool rolled_out(const std::string& spec, const std::string& status) {
  return is_rolled_out(
      *yaml::parse("{metadata: {generation: 2}, spec: {" + spec + "}, status: {" + status + "}}"));
}

TEST(Readiness, a_rollout_needs_only_new_and_ready_pods) {
  const std::string seen = "observedGeneration: 2, ";
  const std::string all = "replicas: 3, updatedReplicas: 3, readyReplicas: 3";
  EXPECT_TRUE(rolled_out("replicas: 3", seen + all));
  EXPECT_FALSE(rolled_out("replicas: 3", "observedGeneration: 1, " + all));
  EXPECT_FALSE(
      rolled_out("replicas: 3", seen + "replicas: 4, updatedReplicas: 3, readyReplicas: 3"));
  EXPECT_FALSE(
      rolled_out("replicas: 3", seen + "replicas: 3, updatedReplicas: 3, readyReplicas: 2"));
  const std::string one_new = seen + "replicas: 3, updatedReplicas: 1, readyReplicas: 3";
  EXPECT_FALSE(rolled_out("replicas: 3", one_new));
  EXPECT_TRUE(rolled_out("replicas: 3, updateStrategy: {rollingUpdate: {partition: 2}}", one_new));
  const std::string daemons =
      seen + "desiredNumberScheduled: 2, currentNumberScheduled: 2, numberReady: 2";
  EXPECT_FALSE(rolled_out("", daemons));
  EXPECT_TRUE(rolled_out("", daemons + ", updatedNumberScheduled: 2"));
}

TEST(Readiness, an_object_says_what_it_waits_for) {
  const auto state = [](const char* kind, const std::string& status) {
    return unreadiness_of(
        kind, *yaml::parse("{metadata: {name: a, namespace: b}, status: {" + status + "}}"));
  };
  EXPECT_EQ(state("Pod", "phase: Succeeded").sentence, "");
  EXPECT_FALSE(state("Pod", "phase: Pending").troubled);
  EXPECT_TRUE(state("Pod", "initContainerStatuses: [{state: {waiting: {reason: ErrImagePull}}}]")
                  .lacks_image);
  EXPECT_EQ(state("Job", "").sentence, "the Job b/a is not complete");
  EXPECT_EQ(state("Cluster", "").sentence, "");
  EXPECT_EQ(
      state("Cluster", "conditions: [{type: Ready, status: 'False', reason: Joining}]").sentence,
      "the Cluster b/a is not Ready: Joining");
}

}  // namespace
}  // namespace shoal::chaos
