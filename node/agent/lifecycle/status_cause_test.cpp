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

TEST(StatusCause, a_fault_is_named_only_for_a_kill_at_a_known_time) {
  core::PodStatus next;
  auto& container = next.containerStatuses.emplace_back();
  container.name = "app";
  auto& ended = container.state.terminated.emplace();
  const auto reason = [&] {
    return status_cause({}, next,
                        [](const std::string&, WallTime time) {
                          return "at-" + std::to_string(unix_seconds(time));
                        })
        .reason;
  };
  ended.exitCode = 137;
  EXPECT_EQ(reason(), "container app exited with 137");

  ended.finishedAt = *api::Time::parse("1970-01-01T00:01:40Z");
  EXPECT_EQ(reason(), "container app exited with 137 (killed by the Fault at-100)");

  ended.finishedAt = *api::Time::parse("9999-01-01T00:00:00Z");
  EXPECT_EQ(reason(), "container app exited with 137 (killed by the Fault at-4294967295)");

  ended.exitCode = 1;
  EXPECT_EQ(reason(), "container app exited with 1");
}

}  // namespace
}  // namespace shoal::agent
