// The agent runs real programs with real shims. As root with cgroups and network namespaces,
// otherwise with the features that the machine allows.

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <future>
#include <thread>

#include "actors/runtime/services/blocking_pool.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "node/agent/agent_fixture.hpp"
#include "node/agent/resources/machine/machine.hpp"
#include "node/agent/resources/node_shutdown.hpp"
#include "node/runtime/process/process_runtime.hpp"
#include "node/runtime/shim/host/cgroup.hpp"
#include "schema/base/files.hpp"
#include "storage/replica/applied_gate.hpp"

namespace shoal::agent {
namespace {

class RealPods : public testing::Test {
 protected:
  void SetUp() override {
    name_ = "shoal-agent-test-" + std::to_string(getpid());
    dir_ = "/tmp/" + name_;
    std::filesystem::create_directories(dir_);
    std::filesystem::permissions(dir_, std::filesystem::perms::owner_all);
    replica_.make_namespaces(now());
    AgentRef agent = make_agent();
    runtime::ProcessOptions options{
        .pool = pool_.get(), .shim_path = SHOAL_SHIM, .pods_dir = dir_ + "/pods"};
    auto runtime = runtime::open_process_driver(options);
    ASSERT_TRUE(runtime.ok()) << runtime.status().to_string();
    auto setup = std::make_shared<AgentSetup>();
    setup->node = "real";
    setup->replica = &replica_;
    setup->writer = replica::fake_proposer(std::bind_front(&Replica::propose, &replica_));
    setup->runtime = runtime::runtime_of(*runtime);
    setup->files = make_grouped_executor(*pool_, "files");
    setup->changing_groups = make_grouped_executor(*pool_, "fsgroup");
    setup->facts = measure_node(dir_);
    setup->facts.internal_ip = "127.0.0.1";
    setup->pods_dir = dir_ + "/pods";
    setup->cgroup_parent = "/" + name_;
    setup->shutdown = shutdown_;
    setup->catch_up = catch_up_;
    setup->machine =
        std::make_shared<Machine>(Machine{{.hard = {}}, setup->pods_dir, setup->cgroup_parent});
    setup->measuring = setup->counting_files = make_serial_executor(*pool_, "measuring");
    runtime_ = setup->runtime.ref;
    SystemOptions system;
    system.clock = &system_clock();
    system.on_crash = [](const CrashReport& report) {
      if (report.reason != "killed") ADD_FAILURE() << report.path << ": " << report.reason;
    };
    system_ = System::create(std::move(system));
    replica_.agents = {agent};
    system_->run({}, agent_children(setup, agent));
  }
  void TearDown() override {
    for (const char* pod : {"once", "web", "other"})
      (void)replica_.remove("default", pod, now(), 0);
    EXPECT_TRUE(eventually([&] { return list().empty(); })) << "pods are left behind";
    system_->stop();
    replica_.agents.clear();
    system_.reset();
    shim::remove_cgroup(shim::host_cgroups(), "/" + name_);
    std::filesystem::remove_all(dir_);
  }
  static WallTime now() { return system_clock().wall(); }

  bool eventually(const std::function<bool()>& holds, Duration within = 20s) {
    for (auto end = system_clock().mono() + within; system_clock().mono() < end;) {
      if (holds()) return true;
      std::this_thread::sleep_for(10ms);
    }
    return holds();
  }
  std::vector<runtime::SandboxStatus> list() {
    using All = std::vector<runtime::SandboxStatus>;
    const auto promise = std::make_shared<std::promise<All>>();
    auto future = promise->get_future();
    const Reply<All> reply([promise](const Result<All>& all) { promise->set_value(*all); });
    ask(runtime_, runtime::ListSandboxes{reply});
    return future.get();
  }
  std::string log(const std::string& pod, LogOptions options = {}) {
    auto log = std::make_shared<CollectedLog>();
    auto done = std::make_shared<std::promise<Status>>();
    auto future = done->get_future();
    const Reply<Done> reply([done](const Result<Done>& r) { done->set_value(r.status()); });
    (void)replica_.agents[0].send(ReadLog{"default", pod, "", options, log, reply});
    EXPECT_TRUE(future.get().ok());
    return log->text;
  }
  void create(const std::string& yaml) {
    Status status = replica_.create<core::Pod>("default", yaml, now());
    ASSERT_TRUE(status.ok()) << status.to_string();
  }

  std::string name_, dir_;
  Replica replica_;
  std::unique_ptr<BlockingPool> pool_ = make_blocking_pool(16);
  runtime::RuntimeRef runtime_;
  std::unique_ptr<System> system_;
  std::shared_ptr<NodeShutdown> shutdown_ = std::make_shared<NodeShutdown>();
  replica::CatchUp catch_up_;
};

// A node whose replica is behind after a restart of shoald.
class RestartedNode : public RealPods {
 protected:
  RestartedNode() {
    const auto raft = fake_actor<replica::RaftMail>([this](replica::RaftMail m) {
      std::get<replica::ReadIndex>(m).reply.answer(
          has_leader_ ? Result<LogIndex>(LogIndex{}) : Status(Code::unavailable, "no leader"));
    });
    catch_up_ = {raft, gate_, system_clock()};
  }
  replica::AppliedGate gate_;
  std::atomic<bool> has_leader_ = false;
};

TEST_F(RestartedNode, a_shutdown_waits_until_the_node_knows_its_pods) {
  EXPECT_FALSE(shutdown_->run(system_clock().mono(), 1s));
  has_leader_ = true;
  EXPECT_TRUE(shutdown_->run(system_clock().mono(), 30s));
}

TEST_F(RealPods, a_command_runs_to_completion_and_its_log_is_read) {
  create(R"(
metadata: {name: once}
spec:
  nodeName: real
  restartPolicy: Never
  containers:
  - name: app
    image: any
    env:
    - {name: GREETING, value: hello}
    - {name: WHO, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
    command: [sh, -c, "echo $(GREETING) $WHO; echo second; exit 3"]
)");
  ASSERT_TRUE(eventually([&] { return replica_.phase("once") == "Failed"; }))
      << replica_.phase("once");
  auto state = replica_.pod("once")->status.containerStatuses.at(0).state;
  ASSERT_TRUE(state.terminated);
  EXPECT_EQ(state.terminated->exitCode, 3);
  EXPECT_EQ(log("once"), "hello once\nsecond\n");
  LogOptions tail;
  tail.tail_lines = 1;
  EXPECT_EQ(log("once", tail), "second\n");
}

TEST_F(RealPods, a_server_with_a_config_map_stays_ready_while_actors_are_killed) {
  ASSERT_TRUE(replica_
                  .create<core::ConfigMap>("default",
                                           "metadata: {name: page}\ndata: {index.html: one}", now())
                  .ok());
  create(R"(
metadata: {name: web}
spec:
  nodeName: real
  hostNetwork: true
  terminationGracePeriodSeconds: 5
  volumes: [{name: page, configMap: {name: page}}, {name: scratch, emptyDir: {}}]
  containers:
  - name: app
    image: any
    command: [python3, -m, http.server, "18941", --bind, 127.0.0.1, --directory, /srv/page]
    volumeMounts:
    - {name: page, mountPath: /srv/page}
    - {name: scratch, mountPath: /srv/scratch, subPath: a/b}
    readinessProbe: {httpGet: {path: /index.html, port: 18941}, periodSeconds: 1}
)");
  ASSERT_TRUE(eventually([&] { return replica_.is_ready("web"); })) << replica_.phase("web");
  Uid uid = replica_.pod("web")->metadata.uid;
  std::string page = dir_ + "/pods/" + uid + "/volumes/kubernetes.io~configmap/page/index.html";
  auto content = [&] {
    std::ifstream in(page);
    return std::string(std::istreambuf_iterator<char>(in), {});
  };
  EXPECT_EQ(content(), "one");
  auto started = list().at(0).containers.at(0).pid;
  for (const char* path : {"n1/agent", "n1/registrar", "n1/pods/default/web"}) {
    ASSERT_TRUE(system_->kill(path).ok()) << path;
    std::this_thread::sleep_for(50ms);
  }
  ASSERT_TRUE(
      replica_
          .change<core::ConfigMap>("default", "page", now(),
                                   [](core::ConfigMap& map) { map.data["index.html"] = "two"; })
          .ok());
  EXPECT_TRUE(eventually([&] { return content() == "two"; }));
  EXPECT_TRUE(replica_.is_ready("web"));
  EXPECT_EQ(list().at(0).containers.at(0).pid, started) << "the program never stopped";
  EXPECT_EQ(replica_.pod("web")->status.containerStatuses.at(0).restartCount, 0);
  ASSERT_TRUE(replica_.remove("default", "web", now()).ok());
  EXPECT_TRUE(eventually([&] { return replica_.phase("web") == "gone"; }));
  EXPECT_TRUE(eventually([&] { return !std::filesystem::exists(dir_ + "/pods/" + uid); }));
}

TEST_F(RealPods, a_label_that_changes_during_a_relist_reaches_the_volume) {
  create(R"(
metadata: {name: web, labels: {color: red}}
spec:
  nodeName: real
  hostNetwork: true
  volumes:
  - name: info
    downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}]}
  containers: [{name: app, image: any, command: [sleep, "600"]}]
)");
  ASSERT_TRUE(eventually([&] { return replica_.is_ready("web"); })) << replica_.phase("web");
  const std::string file = dir_ + "/pods/" + replica_.pod("web")->metadata.uid +
                           "/volumes/kubernetes.io~downward-api/info/labels";
  // The first change may still be noticed together with the pod's last status.
  for (const std::string color : {"green", "blue"}) {
    replica_.notifies = false;
    const auto relabel = [&](core::Pod& pod) { pod.metadata.labels["color"] = color; };
    EXPECT_TRUE(replica_.change<core::Pod>("default", "web", now(), relabel).ok());
    (void)replica_.agents[0].send(Relist{});
    EXPECT_TRUE(eventually([&] { return read_file(file) == "color=\"" + color + "\""; })) << color;
    replica_.notifies = true;
  }
}

TEST_F(RealPods, hooks_run_after_the_start_and_before_the_end) {
  create(R"(
metadata: {name: web}
spec:
  nodeName: real
  volumes: [{name: notes, hostPath: {path: )" +
         dir_ + R"(}}]
  containers:
  - name: app
    image: any
    command: [sleep, "60"]
    volumeMounts: [{name: notes, mountPath: /notes}]
    lifecycle:
      postStart: {exec: {command: [sh, -c, "sleep 0.2; echo began > /notes/hooks"]}}
      preStop: {exec: {command: [sh, -c, "echo ends >> /notes/hooks"]}}
  - name: waits
    image: any
    command: [sleep, "60"]
    lifecycle: {preStop: {sleep: {seconds: 1}}}
)");
  auto notes = [&] {
    std::ifstream in(dir_ + "/hooks");
    return std::string(std::istreambuf_iterator<char>(in), {});
  };
  ASSERT_TRUE(eventually([&] { return replica_.is_ready("web"); })) << replica_.phase("web");
  EXPECT_EQ(notes(), "began\n") << "a container is not ready before its hook has ended";
  MonoTime asked = system_clock().mono();
  ASSERT_TRUE(replica_.remove("default", "web", now()).ok());
  EXPECT_TRUE(eventually([&] { return replica_.phase("web") == "gone"; }));
  EXPECT_GE(system_clock().mono() - asked, 1s);
  EXPECT_EQ(notes(), "began\nends\n");
}

TEST_F(RealPods, a_failed_post_start_hook_stops_the_container_and_is_reported) {
  create(R"(
metadata: {name: once}
spec:
  nodeName: real
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  containers:
  - name: app
    image: any
    command: [sleep, "60"]
    lifecycle: {postStart: {httpGet: {host: 127.0.0.1, port: 1, path: /warm}}}
)");
  ASSERT_TRUE(eventually([&] { return replica_.phase("once") == "Failed"; }));
  auto state = replica_.pod("once")->status.containerStatuses.at(0).state;
  ASSERT_TRUE(state.terminated);
  EXPECT_TRUE(state.terminated->message.starts_with(
      "HTTP lifecycle hook (/warm) for Container \"app\" in Pod \"once_default("))
      << state.terminated->message;
}

TEST_F(RealPods, another_image_restarts_the_container_and_until_then_the_status_names_the_old_one) {
  create(R"(
metadata: {name: web}
spec:
  nodeName: real
  terminationGracePeriodSeconds: 1
  containers: [{name: app, image: one, command: [sleep, "60"]}]
)");
  ASSERT_TRUE(eventually([&] { return replica_.is_ready("web"); }));
  auto status = [&] { return replica_.pod("web")->status.containerStatuses.at(0); };
  EXPECT_EQ(status().image, "one");
  ASSERT_TRUE(replica_
                  .change<core::Pod>("default", "web", now(),
                                     [](core::Pod& pod) { pod.spec.containers[0].image = "two"; })
                  .ok());
  EXPECT_TRUE(eventually([&] { return status().image == "two"; }));
  EXPECT_EQ(status().restartCount, 1);
  EXPECT_EQ(status().lastState.terminated->exitCode, 143);
}

TEST_F(RealPods, a_volume_beyond_its_limit_evicts_the_pod) {
  create(R"(
metadata: {name: web}
spec:
  nodeName: real
  volumes: [{name: scratch, emptyDir: {sizeLimit: 1Mi}}]
  containers:
  - name: app
    image: any
    command: [sh, -c, "head -c 2000000 /dev/zero > /scratch/file; exec sleep 60"]
    volumeMounts: [{name: scratch, mountPath: /scratch}]
)");
  ASSERT_TRUE(eventually([&] { return replica_.phase("web") == "Failed"; }, 30s));
  auto status = replica_.pod("web")->status;
  EXPECT_EQ(status.reason, "Evicted");
  EXPECT_EQ(status.message, "Usage of EmptyDir volume \"scratch\" exceeds the limit \"1Mi\". ");
}

TEST_F(RealPods, a_pod_that_does_not_fit_is_failed_and_nothing_of_it_starts) {
  create(R"(
metadata: {name: other}
spec:
  nodeName: real
  containers:
  - {name: app, image: any, command: [sleep, "60"], resources: {requests: {cpu: "1000"}}}
)");
  ASSERT_TRUE(eventually([&] { return replica_.phase("other") == "Failed"; }));
  auto status = replica_.pod("other")->status;
  EXPECT_EQ(status.reason, "OutOfcpu");
  EXPECT_TRUE(status.containerStatuses.empty());
  EXPECT_TRUE(list().empty());
}

}  // namespace
}  // namespace shoal::agent
