#pragma once
// RealEnvironment is the environment of shoald on a real machine.

#include <memory>

#include "actors/runtime/services/skewed_clock.hpp"
#include "actors/runtime/supervision/running_page.hpp"
#include "node/daemon/services/environment.hpp"
#include "node/options/options.hpp"
#include "schema/actor/blocking.hpp"
#include "storage/engine/fault/faulty_disk.hpp"

namespace shoal::daemon {

class RealEnvironment final : public Environment {
 public:
  explicit RealEnvironment(options::Options options);

  Needs provides() const override { return needs_sockets | needs_host | needs_cryptography; }
  const Clock& clock() const override { return options_.allow_faults ? clock_ : system_clock(); }
  Seed seed() override { return Seed::from_kernel(); }
  FaultyParts faulty_parts() override { return {&disk_, &clock_}; }
  SystemOptions system_options() override;

  Result<std::unique_ptr<node::State>> open_state(metrics::Registry& metrics) override;
  disk_pressure::DiskSpace disk_space() const override;
  void set_links(cluster::ClusterSetup& setup) override;

  agent::NodeFacts measure_machine() const override;
  std::string pod_range(const std::string& assigned) const override;
  Result<std::vector<ActorSpec>> open_runtime(agent::AgentSetup& setup) override;

  void report_damage(const Status& damage) override;
  void rebuild(const std::string& why) override;
  void change_role(bool worker) override;

 private:
  const options::Options options_;
  SkewedClock clock_{system_clock()};
  mutable engine::FaultyDisk disk_;
  const std::unique_ptr<RunningPage> running_page_;  // null without a guard
  const std::unique_ptr<BlockingPool> pool_;
};

// A node that manages its network sends traffic to its own address, so it runs only while the
// machine has that address. Other nodes may advertise any address, such as that of a NAT.

// If the machine has another address in the network of the advertised one, changes `options` to it.
// Returns `unavailable` if it has no address in that network, so that the guard tries again.
Status follow_own_address(options::Options& options);

// Whether the machine has lost the address since follow_own_address(). The node must then restart.
bool has_lost_own_address(const options::Options& options);

}  // namespace shoal::daemon
