// Tests of the actors of containers and probes, with a simulated runtime.

#include "actors/runtime/supervision/injection.hpp"
#include "node/agent/agent_world.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::agent {
namespace {

using Texts = std::vector<std::string>;
const std::string web_actor = "n1/simulated/sim-1/pods/default/web";
const std::string app_actor = web_actor + "/containers/app";

class PodActors : public testing::TestWithParam<uint64_t> {
 protected:
  Texts paths_below_web() {
    Texts paths;
    for (const auto& actor : w.system->tree())
      if (actor.path.starts_with(web_actor + "/"))
        paths.push_back(actor.path.substr(web_actor.size() + 1));
    return paths;
  }
  void kill(const std::string& path) { ASSERT_TRUE(w.system->kill(path).ok()) << path; }
  core::ContainerStatus app() { return w.replica.pod("web")->status.containerStatuses.at(0); }
  bool app_runs() {
    return w.list().at(0).containers.at(0).state == runtime::ContainerState::running;
  }
  auto events(const std::string& reason) {
    return std::ranges::count_if(
        w.reported, [&](const auto& line) { return line.find("web " + reason) != line.npos; });
  }

  World w{GetParam()};
};
INSTANTIATE_TEST_SUITE_P(Seeds, PodActors, testing::Range<uint64_t>(1, 6));

TEST_P(PodActors, exist_until_the_pod_has_ended) {
  w.create("web",
           "    livenessProbe: {tcpSocket: {port: 80}}\n"
           "  initContainers: [{name: init, image: any}]\n  restartPolicy: Never\n",
           "shoal.dev/simulated-exit-after-ms: '2000'");
  w.pass(1s);
  EXPECT_EQ(paths_below_web(),
            (Texts{"containers/app", "containers/app/liveness", "containers/init"}));
  w.pass(5s);
  EXPECT_EQ(w.replica.phase("web"), "Succeeded");
  EXPECT_EQ(paths_below_web(), Texts());
}

TEST_P(PodActors, go_on_when_a_fault_that_drops_their_timers_and_results_has_ended) {
  w.pass(1s);
  int pods = 0;
  for (const char* type : {"SyncPods", "SandboxCreated", "Launched"}) {
    const auto fault = w.system->inject({.name = "drop",
                                         .effect = Effect::drop,
                                         .path = "n1/simulated/sim-1",
                                         .below = true,
                                         .message = type,
                                         .loss = Loss::silent,
                                         .ends = w.clock.mono() + 4s});
    const std::string name = "web-" + std::to_string(++pods);
    w.create(name);
    w.pass(3s);
    EXPECT_NE(w.replica.phase(name), "Running") << type;
    w.pass(4s);
    EXPECT_EQ(w.replica.phase(name), "Running") << type;
  }
}

TEST(FinishedPods, do_not_hide_a_later_pod) {
  World w(1);
  w.pass(1s);
  const auto agents = std::exchange(w.replica.agents, {});  // one notification is enough
  for (size_t i = 0; i <= pods_per_node_max; ++i)
    w.create("a" + std::to_string(i), "  nodeSelector: {disk: none}\n");
  w.replica.agents = agents;
  w.replica.notify();
  w.pass(5s);
  EXPECT_EQ(w.replica.phase("a999"), "Failed");
  w.create("web");
  w.pass(1s);
  EXPECT_TRUE(w.replica.is_ready("web"));
}

TEST_P(PodActors, of_a_simulated_pod_pass_init_containers_and_the_initial_delay) {
  w.create("web",
           "    readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 60}\n"
           "  initContainers: [{name: init, image: any},\n"
           "                   {name: sidecar, image: any, restartPolicy: Always}]\n");
  w.pass(5s);
  EXPECT_TRUE(w.replica.is_ready("web"));
}

// A real node whose pods start one after the other, 70 ms apart.
class ManyPods : public testing::Test {
 protected:
  void create(int count, int first_start_ms) {
    w.setups.at(0)->simulated = false;
    w.pass(1s);
    for (int i = 0; i < count; ++i) {
      const std::string start_ms = std::to_string(first_start_ms + 70 * i);
      w.create(name(i), "", "shoal.dev/simulated-start-ms: '" + start_ms + "'");
    }
  }
  static std::string name(int number) { return "web-" + std::to_string(number); }
  // Returns at how many different times something was written.
  int moments_with_writes(Duration time) {
    int moments = 0;
    for (const MonoTime end = w.clock.mono() + time; w.clock.mono() < end;) {
      const size_t before = w.replica.writes();
      w.pass(10ms);
      moments += w.replica.writes() != before;
    }
    return moments;
  }

  World w{1};
};

TEST_F(ManyPods, report_their_progress_together_once_a_second) {
  create(100, 1500);
  w.pass(2500ms);
  EXPECT_EQ(moments_with_writes(3s), 3);
  w.pass(3s);  // the last container has just started, and its pod has not waited
  for (int i = 0; i < 100; ++i) EXPECT_TRUE(w.replica.is_ready(name(i))) << i;
}

TEST_F(ManyPods, do_not_wait_if_they_start_quickly) {
  create(100, 300);
  w.pass(800ms);
  EXPECT_TRUE(w.replica.is_ready(name(6)));
}

TEST_F(ManyPods, do_not_delay_the_loss_of_readiness) {
  create(20, 60'000);
  w.create("crashing", "", "shoal.dev/simulated-exit-after-ms: '3300'");
  w.pass(3200ms);
  ASSERT_TRUE(w.replica.is_ready("crashing"));
  w.pass(150ms);
  EXPECT_GT(w.replica.pod("crashing")->status.containerStatuses.at(0).restartCount +
                !w.replica.is_ready("crashing"),
            0);
}

TEST_P(PodActors, routine_requests_of_probes_are_sent_together_but_commands_are_not) {
  w.pass(1s);
  for (const char* name : {"a", "b", "c"}) {
    w.pass(230ms);
    w.create(name,
             "    readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}\n"
             "    livenessProbe: {exec: {command: [ok]}, periodSeconds: 1}\n");
  }
  w.pass(2s);
  const auto messages_of = [&](const std::string& probe) {
    uint64_t sum = 0;
    for (const auto& actor : w.system->tree())
      if (actor.path.ends_with(probe)) sum += actor.handled;
    return sum;
  };
  int requests = 0, commands = 0;  // the times at which at least one was sent
  for (int step = 0; step < 20; ++step) {
    const uint64_t readiness = messages_of("/readiness"), liveness = messages_of("/liveness");
    w.pass(100ms);
    requests += messages_of("/readiness") != readiness;
    commands += messages_of("/liveness") != liveness;
  }
  EXPECT_EQ(requests, 2);
  EXPECT_EQ(commands, 6);
}

TEST_P(PodActors, of_a_successor_with_the_same_name_are_new) {
  w.create("web", "    readinessProbe: {tcpSocket: {port: 80}}\n");
  w.pass(1s);
  ASSERT_TRUE(w.replica.remove("default", "web", w.clock.wall(), 0).ok());
  w.create("web", "    startupProbe: {tcpSocket: {port: 80}}\n");
  w.pass(3s);
  EXPECT_TRUE(w.replica.is_ready("web"));
  EXPECT_EQ(paths_below_web(), (Texts{"containers/app", "containers/app/startup"}));
}

// With these thresholds, a verdict that is lost makes the pod unready for seconds.
TEST_P(PodActors, recover_without_a_write_of_the_status) {
  const std::string probe = "{exec: {command: [ok]}, periodSeconds: 1, failureThreshold: 1";
  w.create("web", "    startupProbe: " + probe + "}\n    livenessProbe: " + probe +
                      "}\n    readinessProbe: " + probe + ", successThreshold: 3}\n");
  w.pass(5s);
  ASSERT_TRUE(w.replica.is_ready("web"));
  const auto version = w.replica.pod("web")->metadata.resourceVersion;
  for (const char* below : {"", "/startup", "/readiness", "/liveness"}) {
    kill(app_actor + below);
    w.pass(1500ms);
    kill(app_actor + below);
    kill(web_actor);
    w.pass(1500ms);
  }
  EXPECT_EQ(w.replica.pod("web")->metadata.resourceVersion, version);
  EXPECT_EQ(events("Started"), 1);
}

TEST_P(PodActors, probes_without_a_result_end_readiness_but_restart_nothing) {
  const std::string probe = "{exec: {command: [ok]}, periodSeconds: 1, failureThreshold: 1}\n";
  w.create("web", "    readinessProbe: " + probe + "    livenessProbe: " + probe);
  w.pass(3s);
  const auto fault = w.system->inject({.name = "hang",
                                       .effect = Effect::drop,
                                       .path = "n1/simulated/sim-1",
                                       .below = true,
                                       .message = "RunCommand",
                                       .loss = Loss::unanswered,
                                       .ends = w.clock.mono() + 80s});
  w.pass(45s);
  EXPECT_TRUE(w.replica.is_ready("web"));
  w.pass(30s);
  EXPECT_FALSE(w.replica.is_ready("web"));
  w.pass(30s);
  EXPECT_TRUE(w.replica.is_ready("web"));
  EXPECT_EQ(app().restartCount, 0);
}

TEST_P(PodActors, a_killed_probe_continues) {
  w.create("web", "    livenessProbe: {exec: {command: [ok]}, periodSeconds: 1}\n",
           "shoal.dev/simulated-probe-code: '1'");
  w.pass(500ms);
  kill(app_actor + "/liveness");
  w.pass(3s);
  EXPECT_EQ(app().restartCount, 1);
}

TEST_P(PodActors, a_probe_keeps_its_count_when_the_actor_of_the_pod_is_killed) {
  w.create("web",
           "    readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1, successThreshold: 4}\n");
  w.pass(2500ms);
  ASSERT_FALSE(w.replica.is_ready("web"));
  kill(web_actor);
  w.pass(1s);
  EXPECT_TRUE(w.replica.is_ready("web"));
}

TEST_P(PodActors, a_killed_container_actor_finishes_the_start_and_the_hooks_on_time) {
  w.create("web",
           "    lifecycle: {postStart: {sleep: {seconds: 2}}, preStop: {sleep: {seconds: 3}}}\n",
           "shoal.dev/simulated-start-ms: '1000'");
  w.pass(200ms);
  kill(app_actor);
  w.pass(1800ms);
  kill(app_actor);
  w.pass(900ms);
  EXPECT_FALSE(w.replica.is_ready("web"));
  w.pass(700ms);
  EXPECT_TRUE(w.replica.is_ready("web"));
  EXPECT_EQ(events("Started"), 1);

  ASSERT_TRUE(w.replica.remove("default", "web", w.clock.wall()).ok());
  w.pass(1s);
  kill(app_actor);
  w.pass(1s);
  kill(web_actor);
  w.pass(800ms);
  EXPECT_TRUE(app_runs());
  w.pass(700ms);
  EXPECT_EQ(w.replica.phase("web"), "gone");
}

TEST_P(PodActors, the_pod_is_not_ready_before_its_hook_has_ended_although_its_actor_is_killed) {
  w.create("web", "    lifecycle: {postStart: {sleep: {seconds: 3}}}\n");
  w.pass(500ms);
  kill(web_actor);
  w.pass(2s);
  EXPECT_FALSE(w.replica.is_ready("web"));
  w.pass(1s);
  EXPECT_TRUE(w.replica.is_ready("web"));
}

TEST_P(PodActors, a_hook_that_fails_while_the_actor_of_the_pod_restarts_ends_the_container) {
  w.create("web",
           "    lifecycle: {postStart: {exec: {command: [no-good]}}}\n  restartPolicy: Never\n",
           "shoal.dev/simulated-probe-code: '1', shoal.dev/simulated-start-ms: '500'");
  w.pass(200ms);
  ASSERT_TRUE(w.system->suspend(web_actor).ok());
  w.pass(1s);
  kill(web_actor);
  (void)w.system->resume(web_actor);
  w.pass(2s);
  EXPECT_EQ(w.replica.phase("web"), "Failed");
}

TEST_P(PodActors, no_exit_is_lost_when_the_runtime_or_the_agent_is_killed) {
  w.create("web", "  restartPolicy: Never\n", "shoal.dev/simulated-exit-after-ms: '2000'");
  w.pass(1s);
  kill("n1/simulated/sim-1/agent");
  w.pass(500ms);
  kill("n1/simulated/sim-1/runtime");
  w.pass(1s);
  EXPECT_EQ(w.replica.phase("web"), "Succeeded");
}

// Each message and each timer counts. Thousands of pods may start at the same time.
TEST_P(PodActors, a_start_takes_few_messages) {
  const auto handled = [this] {
    uint64_t sum = 0;
    for (const auto& actor : w.system->tree()) sum += actor.handled;
    return sum;
  };
  w.pass(1s);
  const uint64_t before = handled();
  w.create("web");
  w.pass(3s);
  ASSERT_TRUE(w.replica.is_ready("web"));
  EXPECT_LE(handled() - before, 21u);
}

TEST_P(PodActors, an_exit_may_overtake_the_result_of_its_start) {
  w.create("web", "",
           "shoal.dev/simulated-start-ms: '500', shoal.dev/simulated-exit-after-ms: '200'");
  w.pass(1s);  // the second attempt is starting
  ASSERT_TRUE(w.system->suspend(app_actor).ok());
  w.pass(1s);
  EXPECT_EQ(events("BackOff"), 0) << "the exit waits for the start";
  ASSERT_TRUE(w.system->resume(app_actor).ok());
  w.pass(1s);
  EXPECT_EQ(app().restartCount, 1);
  ASSERT_TRUE(app().state.waiting);
  EXPECT_EQ(app().state.waiting->reason, "CrashLoopBackOff");
}

TEST_P(PodActors, log_each_transition_once) {
  Texts lines;
  const LogListener listener([&](std::string_view line) {
    if (line.find(" pod=") == line.npos) return;
    line.remove_prefix(line.find("event=") + 6);
    lines.emplace_back(line.substr(0, std::min(line.find(" uid="), line.find(" actor="))));
  });
  w.create(
      "web",
      "    livenessProbe: {exec: {command: [ok]}, initialDelaySeconds: 1, failureThreshold: 1}\n"
      "  restartPolicy: Never\n",
      "shoal.dev/simulated-probe-code: '1'");
  w.pass(5s);
  kill(web_actor);
  w.create("big", "    resources: {requests: {cpu: '100'}}\n");
  w.pass(5s);
  const std::string app = " pod=default/web container=app";
  EXPECT_EQ(
      lines,
      (Texts{"pod_admitted pod=default/web", "container_started" + app + " attempt=0 image=any",
             "pod_ready pod=default/web", "probe_failed" + app + " probe=liveness",
             "container_stopping" + app + " attempt=0 grace_ms=5000",
             "container_exited" + app + " attempt=0 exit_code=143 reason=Error",
             "pod_unready pod=default/web", "pod_finished pod=default/web phase=Failed",
             "pod_stopped pod=default/web", "pod_rejected pod=default/big",
             "pod_finished pod=default/big phase=Failed reason=OutOfcpu"}));
}

}  // namespace
}  // namespace shoal::agent
