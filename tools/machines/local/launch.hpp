#pragma once
// Starts the programs of a local cluster: for each node a guard with its shoald, and the forwarder.

#include "tools/machines/local/cluster.hpp"

namespace shoal::local {

struct NodeOptions {
  std::string programs;
  std::string runtime;
  int simulated_nodes = 0;
  std::vector<std::string> flags;
  int workers = 0;
};
NodeOptions node_options(const UpOptions& options, const ClusterPlan& plan);
Status check_programs(const UpOptions& options);

// Returns the arguments of shoald. Pure.
std::vector<std::string> shoald_flags(const ClusterPlan& plan, const NodePlan& node,
                                      const NodeOptions& options);

// Starts the node in its network namespace, a private mount namespace and its cgroup.
Result<ProcessId> launch_node(const ClusterPlan& plan, const NodePlan& node,
                              const NodeOptions& options);
Result<ProcessId> launch_forwarder(const ClusterPlan& plan);

std::string data_folder(const NodePlan& node);
std::string guard_folder(const NodePlan& node);
std::string node_log(const NodePlan& node);
std::string node_marker(const NodePlan& node);  // environment variable of all processes of the node
std::string forwarder_marker(const ClusterPlan& plan);
std::string forwarder_log(const ClusterPlan& plan);
std::string forwarder_ready_file(const ClusterPlan& plan);
std::string last_lines(const std::string& path);

}  // namespace shoal::local
