#pragma once
// Finds the machines of an upgrade, and checks them and the cluster. It changes nothing.

#include <set>

#include "tools/machines/upgrade/cluster_control.hpp"
#include "tools/machines/upgrade/node_machine.hpp"

namespace shoal::upgrade {

struct Request {
  std::vector<remote::Package> packages;  // of one version, for different architectures
  // ssh destinations of some or all nodes. They take precedence over destination_of().
  std::vector<std::string> destinations;
  std::set<std::string> skipped;               // nodes that stay as they are, and may be down
  Duration timeout = std::chrono::minutes(2);  // for each node to become healthy
  std::string run_id;                          // differs between two commands
  bool keep_hold = false;                      // keep the feature level held after a success
  bool ignore_storage = false;                 // do not wait for three copies
  std::function<Result<std::unique_ptr<NodeMachine>>(const std::string& destination)> connect;
};

struct Target {
  std::unique_ptr<NodeMachine> machine;
  MachineStatus found;  // when the command began; its progress is kept up to date
  // The node was healthy after an earlier, unfinished upgrade, but unhealthy when this command
  // began.
  bool relapsed = false;
  remote::Package package = {};  // the new one
  const std::string& name() const { return found.node; }
};

// Returns the nodes in the order of their upgrade. A node that has relapsed or whose installation
// was interrupted comes first, because it may be down. The leader comes last of the replicas, so
// that the cluster elects only once. The workers follow.
Result<std::vector<Target>> plan_upgrade(ClusterControl& cluster, const Request& request);

// Whether the node runs exactly this package and was seen healthy with it.
bool has_package(const MachineStatus& machine, const remote::Package& package);

// Whether the saved package is known to support the cluster's feature level.
bool can_go_back(const Progress& progress, const ClusterState& state);
// Whether the stage is still `installed`, although the upgrade has ended with the release of the
// level. It then counts as `finished`.
bool is_released(const Progress& progress, const ClusterState& state);

// Removes the marks of the nodes whose stage is `installing`. Only this command restarts them, one
// at a time, so the marks must not block it.
ClusterState without_own_marks(ClusterState state, const std::vector<Target>& targets);

// Returns the workers that still have the old package, once the upgrade has begun. Newer replicas
// may not serve them, so their trouble must not stop the upgrade that repairs it.
std::set<std::string> outdated_workers(const ClusterState& state,
                                       const std::vector<Target>& targets);

// Returns an error unless `node` may be restarted now: all nodes that are not `excused` are
// healthy, and a majority remains.
Status check_restart(const ClusterState& state, const std::string& node,
                     const std::set<std::string>& excused);
// A cluster with one voter cannot keep its majority, and is only interrupted.
Status check_majority_for_restart(const ClusterState& state, const std::string& node);
// The most damaged nodes are repaired first, so that as many voters as possible are up during each
// restart.
enum class Damage : uint8_t { none, stalled, without_vote };
Damage damage_of(const ClusterState& state, const std::string& node);
// A node without a vote may always be restarted. For a stalled one, other stalled voters count as
// present, or two of them would block each other.
Status check_majority_for_repair(ClusterState state, const std::string& node);

// Returns `status` with a prefix for its message.
Status about(const std::string& subject, const Status& status);

}  // namespace shoal::upgrade
