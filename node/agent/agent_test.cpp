// Tests of the agent's actors with a simulated runtime, in one thread, with a different order of
// events for each seed.

#include "node/agent/agent_world.hpp"
#include "node/agent/parts/static_pods.hpp"
#include "node/agent/static_pods/manifest.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::agent {
namespace {

class Shuffled : public testing::TestWithParam<uint64_t> {};
INSTANTIATE_TEST_SUITE_P(Seeds, Shuffled, testing::Range<uint64_t>(1, 11));

TEST_P(Shuffled, a_report_keeps_conditions_that_others_have_written_meanwhile) {
  World w(GetParam());
  w.pass(2s);
  w.create("web");
  constexpr int writes = 100;
  for (int i = 0; i < writes; ++i) {
    core::Pod pod = *w.replica.pod("web");
    auto& condition = pod.status.conditions.emplace_back();
    condition.type = "example.com/gate-" + std::to_string(i);
    condition.status = "True";
    ASSERT_TRUE(w.replica.write(objects::update_status_of(std::move(pod)), w.clock.wall()).ok());
    w.clock.advance(50ms);
    w.system->fire_timers();
    for (int step = 0; step < 1 + i % 7; ++step) w.system->run_one();
  }
  w.pass(5s);
  EXPECT_TRUE(w.replica.is_ready("web"));
  const auto is_gate = [](const auto& one) { return one.type.starts_with("example.com/"); };
  EXPECT_EQ(std::ranges::count_if(w.replica.pod("web")->status.conditions, is_gate), writes);
}

TEST_P(Shuffled, a_pod_marked_unready_for_its_node_stays_so_until_the_node_is_ready) {
  World w(GetParam());
  w.create("web");
  w.create("unready", "  readinessGates: [{conditionType: example.com/never}]\n");
  w.pass(2s);
  const auto write_status = [&](auto object, const char* reason) {
    for (auto& condition : object.status.conditions)
      if (condition.type == "Ready") {
        condition.status = "False";
        condition.reason = reason;
      }
    ASSERT_TRUE(w.replica.write(objects::update_status_of(std::move(object)), w.clock.wall()).ok());
  };
  w.node_writes_fail = true;
  write_status(*w.replica.view().get<core::Node>("", "sim-1"), "KubeletNotReady");
  write_status(*w.replica.pod("web"), "NodeNotReady");
  write_status(*w.replica.pod("unready"), "NodeNotReady");
  w.pass(10s);
  EXPECT_FALSE(w.replica.is_ready("web"));
  EXPECT_EQ(std::ranges::count(w.replica.pod("unready")->status.conditions, "NodeNotReady",
                               &core::PodCondition::reason),
            1);
  w.node_writes_fail = false;
  w.pass(10s);
  EXPECT_TRUE(w.replica.is_ready("web"));
}

TEST_P(Shuffled, a_node_registers_itself_and_renews_its_lease) {
  World w(GetParam());
  w.pass(2s);
  auto node = w.replica.view().get<core::Node>("", "sim-1");
  ASSERT_TRUE(node);
  EXPECT_EQ(node->spec.podCIDR, "10.1.1.0/24");
  EXPECT_EQ(node->status.nodeInfo.kubeletVersion, "v1.37.2");
  EXPECT_EQ(*node->metadata.labels.get("kubernetes.io/hostname"), "sim-1");
  ASSERT_EQ(node->status.conditions.size(), 4u);
  EXPECT_EQ(node->status.conditions[3].type, "Ready");
  EXPECT_EQ(node->status.conditions[3].status, "True");
  auto lease = [&] {
    return w.replica.view().get<coordination::Lease>("kube-node-lease", "sim-1");
  };
  ASSERT_TRUE(lease());
  auto renewed = lease()->spec.renewTime;
  size_t writes = w.replica.writes();
  w.pass(90s);
  EXPECT_GT(lease()->spec.renewTime, renewed);
  EXPECT_EQ(w.replica.writes(), writes + 2) << "an idle node writes its lease and nothing else";
}

TEST_P(Shuffled, a_deleted_pod_frees_its_resources) {
  World w(GetParam());
  for (std::string name : {"a", "b", "c"}) {
    w.create(name, "    resources: {requests: {cpu: '1'}}\n");
    w.pass(2s);
    ASSERT_EQ(w.replica.phase(name), "Running") << name;
    const bool forced = name == "b";  // the agent then sees the deletion and the next pod together
    ASSERT_TRUE(w.replica.remove("default", name, w.clock.wall(), forced ? 0 : 5).ok());
    if (!forced) w.pass(2s);
  }
}

TEST_P(Shuffled, failed_pulls_are_repeated_with_backoff) {
  World w(GetParam());
  w.create("web", "", "shoal.dev/simulated-pull-error: no such tag");
  w.pass(60s);
  const char* failed =
      "! web Failed spec.containers{app} Failed to pull image \"any\": no such tag";
  EXPECT_EQ(std::count(w.reported.begin(), w.reported.end(), failed), 3)
      << "after 0, 10 and 30 seconds";
  const auto pod = w.replica.view().get<core::Pod>("default", "web");
  EXPECT_EQ(pod->status.containerStatuses.at(0).state.waiting->reason, "ImagePullBackOff");
}

TEST_P(Shuffled, a_pod_runs_with_one_write_of_its_status) {
  World w(GetParam());
  w.pass(1s);
  size_t before = w.replica.writes();
  w.create("web");
  w.pass(500ms);
  EXPECT_EQ(w.replica.phase("web"), "Running");
  EXPECT_TRUE(w.replica.is_ready("web"));
  EXPECT_EQ(w.replica.pod("web")->status.podIP, "10.1.1.10");
  EXPECT_EQ(w.replica.writes(), before + 2) << "its creation, and its status";
  w.pass(60s);
  EXPECT_LE(w.replica.writes(), before + 4) << "and leases";
}

TEST_P(Shuffled, a_deleted_pod_ends_although_a_finalizer_keeps_it) {
  World w(GetParam());
  w.pass(1s);
  const std::string pod =
      "{metadata: {name: web, finalizers: [example.com/keep]}, "
      "spec: {nodeName: sim-1, containers: [{name: app, image: any}]}}";
  ASSERT_TRUE(w.replica.create<core::Pod>("default", pod, w.clock.wall()).ok());
  w.pass(1s);
  ASSERT_TRUE(w.replica.remove("default", "web", w.clock.wall()).ok());
  w.pass(5s);
  EXPECT_TRUE(w.replica.phase("web") == "Failed" || w.replica.phase("web") == "Succeeded");
}

TEST_P(Shuffled, a_pod_with_volumes_runs_where_no_file_is_written) {
  World w(GetParam());
  w.pass(1s);
  // Every pod with a service account has a volume like this.
  w.create("web",
           "    volumeMounts: [{name: token, mountPath: /var/run/secrets}]\n"
           "  volumes:\n"
           "  - name: token\n"
           "    projected: {sources: [{configMap: {name: kube-root-ca.crt}}]}\n");
  w.pass(500ms);
  EXPECT_EQ(w.replica.phase("web"), "Running");
}

TEST_P(Shuffled, a_deleted_pod_stops_gracefully_and_its_name_is_released) {
  World w(GetParam());
  w.create("web", "", "shoal.dev/simulated-stop-ms: \"2000\"");
  w.pass(1s);
  ASSERT_EQ(w.replica.phase("web"), "Running");
  ASSERT_TRUE(w.replica.remove("default", "web", w.clock.wall()).ok());
  w.pass(1s);
  EXPECT_EQ(w.replica.phase("web"), "Running") << "it is given time to end";
  w.pass(3s);
  EXPECT_EQ(w.replica.phase("web"), "gone");
  EXPECT_TRUE(w.list().empty());
  w.create("web");
  w.pass(2s);
  EXPECT_EQ(w.replica.phase("web"), "Running");
  EXPECT_EQ(w.list().size(), 1u);
}

TEST_P(Shuffled, a_pod_removed_by_force_is_killed_and_its_successor_runs) {
  World w(GetParam());
  w.create("web", "", "shoal.dev/simulated-stop-ms: \"100000\"");
  w.pass(1s);
  Uid first = w.replica.pod("web")->metadata.uid;
  ASSERT_TRUE(w.replica.remove("default", "web", w.clock.wall(), 0).ok());
  w.create("web");
  w.pass(3s);
  auto all = w.list();
  ASSERT_EQ(all.size(), 1u);
  EXPECT_NE(all[0].uid, first);
  EXPECT_EQ(w.replica.phase("web"), "Running");
}

TEST_P(Shuffled, a_pod_removed_by_force_gets_two_seconds_unless_it_is_lease_bound) {
  World w(GetParam());
  w.create("quick", "", "shoal.dev/simulated-stop-ms: '1000'");
  w.create("slow", "", "shoal.dev/simulated-stop-ms: '100000'");
  w.create("bound", "", "shoal.dev/simulated-stop-ms: '1000', shoal.dev/lease-bound: 'true'");
  w.pass(1s);
  ASSERT_EQ(w.list().size(), 3u);
  for (const char* name : {"quick", "slow", "bound"})
    ASSERT_TRUE(w.replica.remove("default", name, w.clock.wall(), 0).ok());
  for (const auto& left : {std::set<std::string>{"quick", "slow"}, {"slow"}, {}}) {
    w.pass(800ms);
    std::set<std::string> names;
    for (const auto& sandbox : w.list()) names.insert(sandbox.name);
    EXPECT_EQ(names, left);
  }
}

TEST_P(Shuffled, a_pod_removed_by_force_gets_two_seconds_while_a_finalizer_keeps_it) {
  World w(GetParam());
  const std::string pod =
      "{metadata: {name: web, finalizers: [example.com/keep], "
      "annotations: {shoal.dev/simulated-stop-ms: '100000'}}, "
      "spec: {nodeName: sim-1, containers: [{name: app, image: any}]}}";
  ASSERT_TRUE(w.replica.create<core::Pod>("default", pod, w.clock.wall()).ok());
  w.pass(1s);
  ASSERT_TRUE(w.replica.remove("default", "web", w.clock.wall(), 0).ok());
  w.pass(1500ms);
  EXPECT_EQ(w.replica.phase("web"), "Running");
  w.pass(1s);
  EXPECT_TRUE(w.list().empty());
}

TEST_P(Shuffled, a_pod_that_a_finalizer_keeps_has_its_real_exit_code) {
  World w(GetParam());
  w.pass(1s);
  const std::string pod =
      "{metadata: {name: web, finalizers: [example.com/keep]}, "
      "spec: {nodeName: sim-1, containers: [{name: app, image: any}]}}";
  ASSERT_TRUE(w.replica.create<core::Pod>("default", pod, w.clock.wall()).ok());
  // The deletion comes while the agent pauses after a status write.
  for (int i = 0; i < 100 && w.replica.phase("web") != "Running"; ++i) w.pass(10ms);
  ASSERT_TRUE(w.replica.remove("default", "web", w.clock.wall(), 0).ok());
  w.pass(5s);
  const auto end = w.replica.pod("web")->status.containerStatuses.at(0).state.terminated;
  ASSERT_TRUE(end);
  EXPECT_EQ(end->exitCode, 143);
}

TEST_P(Shuffled, a_returning_node_stops_removed_pods_with_their_hooks_and_grace_period) {
  World w(GetParam());
  const std::string stubborn = "shoal.dev/simulated-stop-ms: '100000'";
  w.create("hook", "    lifecycle: {preStop: {sleep: {seconds: 3}}}\n");
  w.create("slow", "", stubborn);
  w.create("bound", "", stubborn + ", shoal.dev/lease-bound: 'true'");
  w.pass(1s);
  w.replica.raise_epoch("sim-1", 7);
  for (const char* name : {"hook", "slow", "bound"})
    ASSERT_TRUE(w.replica.remove("default", name, w.clock.wall(), 0).ok());
  for (const auto& left : {std::set<std::string>{"hook", "slow"}, {"slow"}, {}}) {
    w.pass(2200ms);
    std::set<std::string> names;
    for (const auto& sandbox : w.list()) names.insert(sandbox.name);
    EXPECT_EQ(names, left);
  }
}

TEST_P(Shuffled, a_pod_waits_until_a_removed_pod_with_its_claim_has_stopped) {
  World w(GetParam());
  const std::string claim = "  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]\n";
  w.create("old", claim, "shoal.dev/simulated-stop-ms: '100000'");
  w.pass(1s);
  w.replica.raise_epoch("sim-1", 7);
  ASSERT_TRUE(w.replica.remove("default", "old", w.clock.wall(), 0).ok());
  w.create("new", claim);
  w.pass(4s);
  ASSERT_EQ(w.list().size(), 1u);
  EXPECT_EQ(w.list()[0].name, "old");
  w.pass(3s);
  EXPECT_EQ(w.replica.phase("new"), "Running");
}

TEST_P(Shuffled, a_running_pod_that_the_agent_does_not_know_gets_the_default_grace_period) {
  World w(GetParam());
  w.pass(1s);
  runtime::SandboxSpec sandbox;
  sandbox.uid = "orphan";
  sandbox.pod_namespace = "default";
  sandbox.name = "web";
  sandbox.annotations = {{"shoal.dev/simulated-stop-ms", "100000"}};
  ask(w.runtimes[0], runtime::RunSandbox{std::make_shared<runtime::SandboxSpec>(sandbox)});
  w.pass(100ms);
  runtime::ContainerSpec container;
  container.name = "app";
  ask(w.runtimes[0],
      runtime::StartContainer{"orphan", std::make_shared<runtime::ContainerSpec>(container)});
  w.pass(100ms);
  w.replica.raise_epoch("sim-1", 7);
  w.create("web");  // a successor with the same name has to wait
  w.create("other");
  w.pass(29s);
  EXPECT_EQ(w.replica.phase("other"), "Running");
  EXPECT_NE(w.replica.phase("web"), "Running");
  w.pass(3s);
  EXPECT_EQ(w.replica.phase("web"), "Running");
  EXPECT_EQ(w.list().size(), 2u);
}

TEST_P(Shuffled, a_crashing_container_waits_longer_each_time) {
  World w(GetParam());
  w.create("web", "",
           "shoal.dev/simulated-exit-after-ms: \"1000\", shoal.dev/simulated-exit-code: \"3\"");
  w.pass(5s);
  auto status = w.replica.pod("web")->status.containerStatuses.at(0);
  EXPECT_EQ(status.restartCount, 1);
  ASSERT_TRUE(status.state.waiting);
  EXPECT_EQ(status.state.waiting->reason, "CrashLoopBackOff");
  ASSERT_TRUE(status.lastState.terminated);
  EXPECT_EQ(status.lastState.terminated->exitCode, 3);
  w.pass(10s);
  EXPECT_EQ(w.replica.pod("web")->status.containerStatuses.at(0).restartCount, 2);
  w.pass(10s);
  EXPECT_EQ(w.replica.pod("web")->status.containerStatuses.at(0).restartCount, 2) << "20 s now";
}

TEST_P(Shuffled, a_job_completes_and_its_sandbox_is_removed) {
  World w(GetParam());
  w.create("job", "  restartPolicy: Never\n", "shoal.dev/simulated-exit-after-ms: \"1000\"");
  w.pass(3s);
  EXPECT_EQ(w.replica.phase("job"), "Succeeded");
  EXPECT_TRUE(w.list().empty());
  w.pass(60s);
  EXPECT_EQ(w.replica.phase("job"), "Succeeded");
}

TEST_P(Shuffled, a_node_stays_ready_when_its_registrar_or_its_agent_is_killed) {
  World w(GetParam());
  auto ready = [&] {
    auto node = w.replica.view().get<core::Node>("", "sim-1");
    for (const auto& each : node->status.conditions)
      if (each.type == "Ready") return each.status;
    return std::string("none");
  };
  w.pass(1s);
  ASSERT_EQ(ready(), "True");
  for (const char* path : {"n1/simulated/sim-1/registrar", "n1/simulated/sim-1/agent"}) {
    (void)w.system->kill(path);
    for (int i = 0; i < 50; ++i) {
      w.pass(100ms);
      ASSERT_EQ(ready(), "True") << path << " " << i;
    }
  }
}

TEST_P(Shuffled, any_actor_killed_at_any_time_changes_nothing) {
  for (const char* path :
       {"n1/simulated/sim-1/agent", "n1/simulated/sim-1/registrar",
        "n1/simulated/sim-1/pods/default/web", "n1/simulated/sim-1/pods/default/web/containers/app",
        "n1/simulated/sim-1/pods/default/web/containers/app/readiness", "n1/simulated/sim-1/pods",
        "n1/simulated/sim-1"}) {
    World w(GetParam());
    w.create("web", "    readinessProbe: {exec: {command: [ok]}, periodSeconds: 1}\n");
    for (int i = 0; i < 6; ++i) {
      w.pass(std::chrono::milliseconds(GetParam() * 3 + 7));
      (void)w.system->kill(path);
    }
    w.pass(40s);
    ASSERT_EQ(w.replica.phase("web"), "Running") << path;
    EXPECT_TRUE(w.replica.is_ready("web"));
    EXPECT_EQ(w.replica.pod("web")->status.containerStatuses[0].restartCount, 0) << path;
    auto since = w.replica.pod("web")->status.conditions;
    (void)w.system->kill(path);
    w.pass(40s);
    EXPECT_TRUE(w.replica.pod("web")->status.conditions == since) << path << ": ready all the time";
    ASSERT_TRUE(w.replica.remove("default", "web", w.clock.wall()).ok());
    w.pass(20ms);
    (void)w.system->kill(path);
    w.pass(45s);
    EXPECT_EQ(w.replica.phase("web"), "gone") << path;
    EXPECT_TRUE(w.list().empty()) << path;
  }
}

TEST_P(Shuffled, a_node_declared_dead_stops_only_pods_that_are_not_its_own) {
  World w(GetParam());
  w.create("mine");
  w.create("lost");
  w.pass(1s);
  ASSERT_EQ(w.list().size(), 2u);
  // The agent was stopped. Meanwhile, the node's epoch was raised and one of its pods was deleted.
  auto away = std::exchange(w.replica.agents, {});
  w.replica.raise_epoch("sim-1", 7);
  ASSERT_TRUE(w.replica.remove("default", "lost", w.clock.wall(), 0).ok());
  ASSERT_EQ(w.list().size(), 2u);
  w.pass(45s);
  ASSERT_EQ(w.list().size(), 1u);
  EXPECT_EQ(w.list()[0].name, "mine");
  EXPECT_EQ(w.replica.phase("mine"), "Running");
  EXPECT_EQ(w.replica.view().get<core::Node>("", "sim-1")->status.conditions[3].status, "True");
}

TEST_P(Shuffled, a_container_waits_for_its_missing_configuration) {
  World w(GetParam());
  w.create("web", "    env: [{name: A, valueFrom: {configMapKeyRef: {name: later, key: a}}}]\n");
  w.pass(2s);
  auto status = w.replica.pod("web")->status.containerStatuses.at(0);
  ASSERT_TRUE(status.state.waiting);
  EXPECT_EQ(status.state.waiting->reason, "CreateContainerConfigError");
  EXPECT_EQ(status.state.waiting->message, "configmap \"later\" not found");
  ASSERT_TRUE(w.replica
                  .create<core::ConfigMap>("default", "metadata: {name: later}\ndata: {a: b}",
                                           w.clock.wall())
                  .ok());
  w.pass(500ms);
  EXPECT_EQ(w.replica.phase("web"), "Running");
}

TEST_P(Shuffled, a_container_that_fails_its_liveness_probe_is_started_again) {
  World w(GetParam());
  w.create("web",
           "    livenessProbe: {exec: {command: [ok]}, periodSeconds: 1, failureThreshold: 3}\n",
           "shoal.dev/simulated-probe-code: \"1\"");
  w.pass(1500ms);
  EXPECT_EQ(w.replica.pod("web")->status.containerStatuses.at(0).restartCount, 0);
  w.pass(2s);
  EXPECT_EQ(w.replica.pod("web")->status.containerStatuses.at(0).restartCount, 1);
}

using Lines = std::vector<std::string>;
const std::string of_app = " spec.containers{app} ";
const Lines started_lines{
    "web Pulled" + of_app +
        "Container image \"any\" already present on machine and can be accessed by the pod",
    "web Created" + of_app + "Container created", "web Started" + of_app + "Container started"};

TEST_P(Shuffled, events_report_the_lifecycle_of_a_pod) {
  World w(GetParam());
  w.create("web");
  w.pass(60s);
  EXPECT_EQ(w.reported, started_lines);
  w.reported.clear();
  ASSERT_TRUE(w.replica.remove("default", "web", w.clock.wall()).ok());
  w.pass(10s);
  EXPECT_EQ(w.reported, Lines{"web Killing" + of_app + "Stopping container app"});
}

TEST_P(Shuffled, a_crash_loop_is_reported_but_not_in_every_reconcile) {
  World w(GetParam());
  w.create("web", "", "shoal.dev/simulated-exit-after-ms: \"1000\"");
  w.pass(13s);
  const auto uid = w.replica.pod("web")->metadata.uid;
  const auto back_off = "! web BackOff" + of_app +
                        "Back-off restarting failed container app in pod web_default(" + uid + ")";
  Lines expected = started_lines;
  expected.insert(expected.end(), started_lines.begin(), started_lines.end());
  expected.push_back(back_off);
  expected.insert(expected.end(), started_lines.begin(), started_lines.end());
  EXPECT_EQ(w.reported, expected) << "at 0 s, at 1 s, and after 10 s of back-off";
}

TEST_P(Shuffled, an_event_reports_why_a_container_is_restarted) {
  World w(GetParam());
  w.create("web",
           "    livenessProbe: {exec: {command: [ok]}, periodSeconds: 1, failureThreshold: 2}\n",
           "shoal.dev/simulated-probe-code: \"1\"");
  w.pass(1500ms);
  Lines expected = started_lines;
  expected.insert(expected.end(), 2, "! web Unhealthy" + of_app + "Liveness probe failed: ");
  expected.push_back("web Killing" + of_app +
                     "Container app failed liveness probe, will be restarted");
  w.reported.resize(std::min(w.reported.size(), expected.size()));
  EXPECT_EQ(w.reported, expected);
}

TEST_P(Shuffled, the_older_of_two_pods_with_the_same_host_port_runs) {
  World w(GetParam());
  w.pass(1s);
  const std::string port = "    ports: [{containerPort: 80, hostPort: 8080}]\n";
  w.create("first", port);
  w.create("second", port);
  w.pass(2s);
  EXPECT_EQ(w.replica.phase("first"), "Running");
  EXPECT_EQ(w.replica.phase("second"), "Failed");
  EXPECT_EQ(w.replica.pod("second")->status.reason, "NodePorts");
  w.pass(40s);
  EXPECT_EQ(w.replica.phase("first"), "Running");
  EXPECT_EQ(w.replica.phase("second"), "Failed");
}

TEST(Scale, many_pods_on_many_nodes_run_within_a_second_with_one_write_each) {
  constexpr int nodes = 10, pods_each = 25;
  std::vector<std::string> names;
  for (int n = 0; n < nodes; ++n) names.push_back("sim-" + std::to_string(n));
  World w(7, names);
  w.pass(2s);
  size_t before = w.replica.writes();
  for (int p = 0; p < nodes * pods_each; ++p)
    w.create("web-" + std::to_string(p), "", "", names[p % nodes]);
  w.pass(1s);
  EXPECT_EQ(w.replica.writes(), before + 2 * nodes * pods_each);
  for (int p = 0; p < nodes * pods_each; ++p)
    ASSERT_EQ(w.replica.phase("web-" + std::to_string(p)), "Running") << p;
}

TEST(Logs, errors_have_the_messages_of_the_kubelet) {
  World w(1);
  w.pass(1s);
  w.create("web");
  w.pass(1s);
  auto ask = [&](std::string pod, std::string container, bool previous) {
    auto got = std::make_shared<std::string>("nothing");
    (void)w.replica.agents[0].send(
        ReadLog{"default",
                pod,
                container,
                {.previous = previous},
                std::make_shared<CollectedLog>(),
                Reply<Done>([got](Result<Done> r) { *got = r.status().message(); })});
    w.pass(1s);
    return *got;
  };
  EXPECT_EQ(ask("web", "", false), "");
  EXPECT_EQ(ask("web", "other", false), "container other is not valid for pod web");
  EXPECT_EQ(ask("web", "app", true),
            "previous terminated container \"app\" in pod \"web\" not found");
}

TEST_P(Shuffled, a_static_pod_runs_and_ends_although_its_owners_are_killed) {
  const auto pod = parse_static_pod(
      "{apiVersion: v1, kind: Pod, metadata: {name: web}, "
      "spec: {terminationGracePeriodSeconds: 1, containers: [{name: app, image: any}]}}",
      "sim-1");
  ASSERT_TRUE(pod.ok()) << pod.status().to_string();
  const Uid uid = pod->metadata.uid;
  const auto pods = std::make_shared<StaticPods>("");
  pods->add(*pod);
  World w(GetParam(), {"sim-1"}, pods);
  w.pass(1ms);
  for (const auto& actor : w.system->tree())
    if (actor.path.ends_with("/agent") || actor.path.ends_with("/static-pods"))
      (void)w.system->kill(actor.path);
  w.pass(5s);
  EXPECT_EQ(pods->find(uid)->status.phase, "Running");
  EXPECT_EQ(pods->find(uid)->status.podIP, "10.1.1.10");
  EXPECT_EQ(w.list().size(), 1u);
  pods->terminate(uid, api::Time::from_unix_ns(to_unix_ns(w.clock.wall())));
  w.pass(60s);  // the next relist notifies the pod's actor
  EXPECT_FALSE(pods->find(uid));
  EXPECT_TRUE(w.list().empty());
}

TEST(WritePermits, hold_back_the_status_of_all_nodes_and_outlast_killed_agents) {
  World w(1, {"sim-1", "sim-2"});
  auto only = w.permits->take({});
  ASSERT_TRUE(only);
  for (const std::string node : {"sim-1", "sim-2"}) {
    const auto pod = "{metadata: {name: " + node + "}, spec: {nodeName: " + node +
                     ", containers: [{name: app, image: any}]}}";
    ASSERT_TRUE(w.replica.create<core::Pod>("default", pod, w.clock.wall()).ok());
  }
  run_for(*w.system, w.clock, 25s);
  EXPECT_EQ(w.replica.phase("sim-1") + w.replica.phase("sim-2"), "PendingPending");
  for (const auto& actor : w.system->tree())
    if (actor.path.ends_with("sim-1/agent")) (void)w.system->kill(actor.path);
  run_for(*w.system, w.clock, 1s);
  only.reset();
  run_for(*w.system, w.clock, 3s);
  EXPECT_EQ(w.replica.phase("sim-1") + w.replica.phase("sim-2"), "RunningRunning");
  EXPECT_TRUE(w.permits->take({}));
}

}  // namespace
}  // namespace shoal::agent
