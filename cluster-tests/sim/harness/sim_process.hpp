#pragma once
// SimProcess is one run of shoald on a simulated machine: the table of services of a real node, in
// an environment whose clock, disks and links follow the seed. Its containers are simulated.

#include <memory>

#include "cluster-tests/sim/harness/sim_node.hpp"
#include "node/daemon/services/node.hpp"

namespace shoal::sim {

class SimProcess final : public daemon::Environment, private replica::LeaderRoute {
 public:
  explicit SimProcess(SimNode& machine) : machine_(machine) {}
  ~SimProcess() override;  // as SIGKILL

  Status start();
  daemon::Parts& parts() { return node_->parts(); }
  SimExecutor& log_executor() { return *log_executor_; }

 private:
  daemon::Needs provides() const override { return daemon::needs_nothing; }
  daemon::Tuning tuning() const override;
  const Clock& clock() const override { return machine_.clock_; }
  Seed seed() override { return machine_.random_.seed(); }
  SystemOptions system_options() override;

  Result<std::unique_ptr<node::State>> open_state(metrics::Registry& metrics) override;
  replica::StateMachine& state_machine(replica::Disk& disk) override;
  replica::LeaderRoute& leader_route(cluster::Cluster& cluster) override;
  disk_pressure::DiskSpace disk_space() const override;
  void set_links(cluster::ClusterSetup& setup) override;

  agent::NodeFacts measure_machine() const override { return {}; }
  Result<std::vector<ActorSpec>> open_runtime(agent::AgentSetup&) override {
    return std::vector<ActorSpec>();
  }

  void report_damage(const Status& damage) override { machine_.fault(damage); }
  void rebuild(const std::string& why) override { machine_.rebuild(why); }
  void change_role(bool) override { machine_.change_role(); }

  bool submit(std::vector<Bytes> all) override { return route_->submit(std::move(all)); }
  void leader_changed(const replica::LeaderChanged& change) override;

  cluster::Identity identity() const;
  std::unique_ptr<SimExecutor> make_executor() const;

  SimNode& machine_;
  bool dead_ = false;
  SimExecutor* log_executor_ = nullptr;    // owned by the node
  replica::LeaderRoute* route_ = nullptr;  // owned by the node
  std::unique_ptr<replica::StateMachine> watched_machine_;
  std::unique_ptr<daemon::Node> node_;
};

}  // namespace shoal::sim
