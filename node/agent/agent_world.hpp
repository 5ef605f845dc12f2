#pragma once
// For tests: the actors of agents with simulated runtimes, in one thread. The seed decides the
// order of events.

#include "actors/runtime/supervision/supervisor.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "node/agent/agent_fixture.hpp"
#include "node/runtime/simulated/simulated_runtime.hpp"

namespace shoal::agent {

struct World {
  // `static_pods` requires a single node.
  explicit World(uint64_t seed, std::vector<std::string> nodes = {"sim-1"},
                 std::shared_ptr<StaticPods> static_pods = nullptr) {
    SystemOptions options;
    options.clock = &clock;
    options.seed = seed;
    options.deterministic = true;
    options.on_crash = [this](const CrashReport& report) {
      if (report.reason != "killed") crashes.push_back(report.path + ": " + report.reason);
    };
    system = System::create(std::move(options));
    replica.make_namespaces(clock.wall());
    AgentSetup host;
    host.write_permits = permits;
    host.replica = &replica;
    host.writer =
        shoal::replica::fake_proposer([this](log::Transaction t, Reply<store::Outcome> r) {
          if (node_writes_fail && t.writes.at(0).key.starts_with("/nodes/"))
            return r.answer(Status(Code::unavailable, "no leader"));
          replica.propose(std::move(t), r);
        });
    host.record_event =
        EventRecorder(fake_actor<objects::EventsMail>([this](objects::EventsMail m) {
          for (const auto& [namespace_, pod, uid, r, at] : std::get<objects::PodReports>(m).all)
            if (!namespace_.empty())  // otherwise, it is about the Node
              reported.push_back((r.warning ? "! " : "") + pod + " " + r.reason + " " + r.field +
                                 " " + r.message);
        }));
    host.facts.internal_ip = "127.0.0.1";
    std::vector<ActorSpec> children;
    int number = 0;
    for (const auto& node : nodes) {
      auto made =
          make_simulated_node(host, node, "10.1." + std::to_string(++number) + ".0/24", clock);
      made.setup->static_pods = static_pods;
      setups.push_back(made.setup);
      runtimes.push_back(made.setup->runtime.ref);
      replica.agents.push_back(made.agent);
      children.push_back(simulated_node(made.setup, made.agent));
    }
    system->run({}, {supervisor("simulated", {}, std::move(children))});
  }
  ~World() {
    system->stop();
    EXPECT_EQ(crashes, std::vector<std::string>());
  }
  void pass(Duration d) { run_for(*system, clock, d); }
  void create(const std::string& name, const std::string& more = "",
              const std::string& annotations = "", const std::string& node = "sim-1") {
    std::string yaml =
        "metadata: {name: " + name + ", annotations: {" + annotations +
        "}}\nspec:\n  nodeName: " + node +
        "\n  terminationGracePeriodSeconds: 5\n  containers:\n  - name: app\n    image: any\n" +
        more;
    Status status = replica.create<core::Pod>("default", yaml, clock.wall());
    ASSERT_TRUE(status.ok()) << status.to_string();
  }
  std::vector<runtime::SandboxStatus> list(size_t node = 0) {
    std::vector<runtime::SandboxStatus> all;
    const Reply<decltype(all)> reply([&](const auto& listed) { all = *listed; });
    ask(runtimes[node], runtime::ListSandboxes{reply});
    system->run_ready();
    return all;
  }

  std::shared_ptr<WritePermits> permits = std::make_shared<WritePermits>(1);
  bool node_writes_fail = false;
  ManualClock clock;
  Replica replica;
  std::vector<std::shared_ptr<AgentSetup>> setups;
  std::vector<runtime::RuntimeRef> runtimes;
  std::vector<std::string> crashes;
  std::vector<std::string> reported;  // Events, in order
  std::unique_ptr<System> system;
};

}  // namespace shoal::agent
