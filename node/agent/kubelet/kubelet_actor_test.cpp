#include "node/agent/kubelet/kubelet_actor.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "node/agent/resources/machine/machine.hpp"

namespace shoal::kubelet {
namespace {

// The job of the pod `a` hangs, and so do all later ones of its group.
struct HangingVolume final : GroupedExecutor {
  void post(const std::string& group, const std::string& key, std::function<void()> job) override {
    if (key == "a") hung_groups.insert(group);
    if (!hung_groups.contains(group)) job();
  }
  std::multiset<std::string> hung_groups;
};

struct PodsWithClaims final : objects::LocalReplica {
  void add(const char* name) {
    EXPECT_EQ(story.run(fmt::format(R"(given
kind: PersistentVolumeClaim
metadata: {{name: {0}, uid: claim-{0}}}
spec: {{volumeName: {0}}}
status: {{phase: Bound}}
---
kind: PersistentVolume
metadata: {{name: {0}}}
spec:
  claimRef: {{namespace: default, name: {0}, uid: claim-{0}}}
  local: {{path: /dev}}
---
kind: Pod
metadata: {{name: {0}, uid: {0}}}
spec:
  nodeName: n1
  containers: [{{name: c, image: i}}]
  volumes: [{{name: v, persistentVolumeClaim: {{claimName: {0}}}}}]
)",
                                    name)),
              "");
  }
  objects::View view() const override { return story.world().model().view(); }
  Result<store::Changes> changes_of(const store::ResourceFilter&, Revision, size_t) const override {
    return store::Changes();
  }
  mutable controllers::testing::StoryRunner story{{}};
};

TEST(KubeletActor, a_volume_that_hangs_hides_no_other_and_is_asked_only_once) {
  PodsWithClaims replica;
  for (const char* name : {"a", "b"}) replica.add(name);
  const auto calls = std::make_shared<HangingVolume>();
  const auto setup = std::make_shared<agent::AgentSetup>();
  setup->node = "n1";
  setup->replica = &replica;
  setup->machine = std::make_shared<agent::Machine>();
  setup->volume_calls = calls;
  const metrics::Registry registry;
  ManualClock clock;
  SystemOptions options;
  options.clock = &clock;
  options.deterministic = true;
  const auto system = System::create(std::move(options));
  const auto actor = make_ref<KubeletActor>();
  system->run(
      {}, {worker<KubeletActor>("kubelet", actor, agent::AgentSetups{{"n1", setup}}, &registry)});
  for (int round = 0; round < 3; ++round) {
    std::string page;
    const Reply<api::Answer> reply([&](const Result<api::Answer>& answer) { page = answer->body; });
    actor.send_unbounded(ReadPage{api::KubeletRequest::Page::metrics, "n1", reply});
    run_for(*system, clock, 4min);
    EXPECT_EQ(page.find("persistentvolumeclaim=\"a\""), page.npos) << page;
    EXPECT_NE(page.find("persistentvolumeclaim=\"b\""), page.npos) << page;
  }
  EXPECT_EQ(calls->hung_groups.size(), 1u);
  system->stop();
}

}  // namespace
}  // namespace shoal::kubelet
