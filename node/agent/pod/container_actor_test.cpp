#include "node/agent/pod/container_actor.hpp"

#include <gtest/gtest.h>

#include "actors/runtime/supervision/system.hpp"

namespace shoal::agent {
namespace {

// Keeps the jobs until the test runs them.
struct HeldJobs final : GroupedExecutor {
  void post(const std::string& group, const std::string&, std::function<void()> job) override {
    by_group[group].push_back(std::move(job));
  }
  std::map<std::string, std::vector<std::function<void()>>> by_group;
};

TEST(ContainerActor, each_pod_waits_for_the_server_of_a_sub_path_in_its_own_place) {
  const auto files = std::make_shared<HeldJobs>(), waits = std::make_shared<HeldJobs>();
  const auto setup = std::make_shared<AgentSetup>();
  setup->files = files;
  setup->volume_calls = waits;
  const auto node = std::make_shared<NodeParts>();
  node->setup = setup;
  const auto launch = std::make_shared<Launch>();
  launch->volumes = {{.name = "v", .host_path = "/", .remote = true}};
  launch->spec.mounts.emplace_back().volume = "v";
  launch->spec.mounts[0].sub_path = "part";

  std::vector<ActorSpec> actors;
  for (const std::string name : {"a/one", "a/two", "b/one"}) {
    const auto pod =
        std::make_shared<PodName>(PodName{"default", name.substr(0, 1), name.substr(0, 1)});
    const auto state = std::make_shared<ContainerActorState>();
    state->start = std::make_unique<StartAttempt>(StartAttempt{launch});
    actors.push_back(worker<ContainerActor>(
        std::to_string(actors.size()), make_ref<ContainerActor>(),
        std::make_shared<const PodContainer>(PodContainer{node, pod, {}, name.substr(2)}), state));
  }
  ManualClock clock;
  SystemOptions options;
  options.clock = &clock;
  options.deterministic = true;
  const auto system = System::create(std::move(options));
  system->run({}, std::move(actors));
  run_for(*system, clock, 1s);
  ASSERT_EQ(waits->by_group.size(), 2u);
  EXPECT_TRUE(files->by_group.empty()) << "the queue of the namespace must not hang";
  waits->by_group.rbegin()->second.at(0)();
  run_for(*system, clock, 1s);
  EXPECT_EQ(files->by_group["default"].size(), 1u);
  system->stop();
}

}  // namespace
}  // namespace shoal::agent
