#include "node/agent/lifecycle/status_cause.hpp"

#include <gtest/gtest.h>

namespace shoal::agent {
namespace {

TEST(StatusCause, a_start_follows_the_binding_and_a_crash_is_an_observation) {
  core::Pod pod;
  core::PodStatus next;
  const auto expect = [&](journal::Trigger trigger, const std::string& reason) {
    const auto cause = status_cause(pod, next);
    EXPECT_EQ(cause.reason, reason);
    EXPECT_EQ(cause.wake.trigger, trigger) << reason;
    pod.status = next;
  };
  next.observedGeneration = 1;
  auto& container = next.containerStatuses.emplace_back();
  container.name = "app";
  container.state.running.emplace();
  expect(journal::Trigger::version, "container app started");

  auto& ready = next.conditions.emplace_back();
  ready.type = "Ready";
  ready.status = "True";
  expect(journal::Trigger::progress, "ready");

  ready.status = "False";
  container.restartCount = 1;
  auto& ended = container.lastState.terminated.emplace();
  ended.exitCode = 137;
  ended.message = "the output of the container";
  expect(journal::Trigger::observation,
         "container app exited with 137, container app started, not ready");
  expect(journal::Trigger::progress, "status");
}

}  // namespace
}  // namespace shoal::agent
