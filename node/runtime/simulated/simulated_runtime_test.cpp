// Everything happens in advance(), at times of a clock that the test controls.

#include "node/runtime/simulated/simulated_runtime.hpp"

#include <gtest/gtest.h>

namespace shoal::runtime {
namespace {

struct TurnedClock : Clock {
  Duration since{};
  MonoTime mono() const override { return MonoTime(since); }
  WallTime wall() const override { return wall_from_unix_ns(since.count()); }
};

class Simulated : public testing::Test {
 protected:
  void turn(Duration by) {
    // Handles all times in order, because an answer may schedule the next one.
    MonoTime until = clock.mono() + by;
    while (runtime.due() && *runtime.due() <= until) {
      clock.since = std::max(clock.since, runtime.due()->time_since_epoch());
      runtime.advance();
    }
    clock.since = until.time_since_epoch();
  }
  void SetUp() override { await_exits(); }
  void await_exits() {
    using Exits = std::vector<ContainerExited>;
    runtime.on(AwaitExits{Reply<Exits>([this](const Result<Exits>& more) {
      if (!more.ok()) return;
      exits.insert(exits.end(), more->begin(), more->end());
      await_exits();
    })});
  }
  void run(const SandboxSpec& spec) {
    const Reply<NewSandbox> reply(
        [this](const auto& made) { reported.push_back("ip " + made->ip); });
    runtime.on(RunSandbox{std::make_shared<SandboxSpec>(spec), reply});
  }
  void start(const ContainerSpec& spec) {
    const Reply<std::string> reply(
        [this](auto id) { reported.push_back(id.status().to_string()); });
    runtime.on(StartContainer{"u1", std::make_shared<ContainerSpec>(spec), reply});
  }
  void run_pod(Pairs annotations = {}) {
    SandboxSpec spec;
    spec.uid = "u1";
    spec.name = "web";
    spec.ip = "10.244.1.5";
    spec.annotations = std::move(annotations);
    run(spec);
    turn(5ms);
  }
  void start(uint32_t attempt = 0) {
    ContainerSpec spec;
    spec.name = "app";
    spec.attempt = attempt;
    spec.command = {"serve"};
    spec.log_path = "/l";
    start(spec);
    turn(20ms);
  }
  std::vector<SandboxStatus> listed() {
    std::vector<SandboxStatus> all;
    runtime.on(ListSandboxes{Reply<decltype(all)>([&](auto answer) { all = *answer; })});
    return all;
  }

  TurnedClock clock;
  std::vector<std::string> reported;
  std::vector<ContainerExited> exits;
  SimulatedRuntime runtime{clock};
};

TEST_F(Simulated, a_container_runs_after_its_latencies_and_stays) {
  run_pod();
  EXPECT_EQ(reported, std::vector<std::string>{"ip 10.244.1.5"});
  start();
  turn(1h);
  ASSERT_EQ(listed().size(), 1u);
  ASSERT_EQ(listed()[0].containers.size(), 1u);
  EXPECT_EQ(listed()[0].containers[0].state, ContainerState::running);
  EXPECT_TRUE(exits.empty());
}

TEST_F(Simulated, no_call_is_answered_before_its_latency_has_passed) {
  run({.uid = "u1"});
  runtime.advance();
  clock.since = 4999us;
  runtime.advance();
  EXPECT_TRUE(reported.empty());
  clock.since = 5ms;
  runtime.advance();
  EXPECT_EQ(reported.size(), 1u);
}

TEST_F(Simulated, annotations_script_the_exit) {
  run_pod({{"shoal.dev/simulated-exit-after-ms", "300"},
           {"shoal.dev/simulated-exit-code", "0"},
           {"shoal.dev/simulated-exit-code.app", "3"}});
  start();
  turn(299ms);
  EXPECT_TRUE(exits.empty());
  turn(1ms);
  ASSERT_EQ(exits.size(), 1u);
  EXPECT_EQ(exits[0].exit.code, 3);
  EXPECT_EQ(exits[0].exit.finished - exits[0].exit.started, Duration(300ms));
  EXPECT_EQ(listed()[0].containers[0].exit.code, 3);
}

TEST_F(Simulated, containers_of_jobs_end_as_their_commands_say) {
  SandboxSpec job;
  job.uid = "u1";
  job.labels = {{"batch.kubernetes.io/job-name", "work"}};
  run(job);
  turn(5ms);
  const std::vector<std::string> commands[] = {
      {"serve"}, {"sleep", "2"}, {"/bin/sh", "-c", "exit 3"}};
  for (uint32_t attempt = 0; attempt < std::size(commands); ++attempt) {
    ContainerSpec spec;
    spec.name = "app";
    spec.attempt = attempt;
    spec.command = commands[attempt];
    spec.log_path = "/l";
    start(spec);
  }
  turn(1s);
  ASSERT_EQ(exits.size(), 2u);
  EXPECT_EQ(exits[0].exit.code, 0);
  EXPECT_EQ(exits[1].exit.code, 3);
  turn(2s);
  ASSERT_EQ(exits.size(), 3u);
  EXPECT_EQ(exits[2].exit.finished - exits[2].exit.started, Duration(2s));
}

TEST_F(Simulated, stop_ends_by_sigterm_or_after_grace_by_sigkill) {
  run_pod({{"shoal.dev/simulated-stop-ms", "500"}});
  start(0);
  start(1);
  runtime.on(StopContainer{{"u1", "app", 0}, 1s});
  runtime.on(StopContainer{{"u1", "app", 1}, 100ms});
  turn(1s);
  ASSERT_EQ(exits.size(), 2u);
  EXPECT_EQ(exits[0].key.attempt, 1u);
  EXPECT_EQ(exits[0].exit.code, 137);
  EXPECT_EQ(exits[1].exit.code, 143);
}

TEST_F(Simulated, the_newest_exits_wait_until_they_are_asked_for) {
  runtime.on(AwaitExits{});  // replaces the reply of the fixture
  run_pod({{"shoal.dev/simulated-exit-after-ms", "1"}});
  for (uint32_t attempt = 0; attempt <= exits_waiting_max; ++attempt)
    start(ContainerSpec{.name = "app", .attempt = attempt});
  turn(1s);
  EXPECT_TRUE(exits.empty());
  await_exits();
  ASSERT_EQ(exits.size(), exits_waiting_max);
  EXPECT_EQ(exits.front().key.attempt, 1u);
}

TEST_F(Simulated, repeated_and_late_calls_are_answered) {
  run_pod();
  start();
  start();
  EXPECT_EQ(listed()[0].containers.size(), 1u);
  runtime.on(RemoveSandbox{"u1"});
  start();
  EXPECT_EQ(reported.back().substr(0, 8), "NotFound");
  EXPECT_TRUE(listed().empty());
}

TEST_F(Simulated, a_scripted_start_error_is_reported_with_its_message) {
  run_pod({{"shoal.dev/simulated-start-error", "no such program"}});
  start();
  EXPECT_EQ(reported.back(), "Invalid: no such program");
}

}  // namespace
}  // namespace shoal::runtime
