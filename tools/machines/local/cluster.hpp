#pragma once
// Creates and removes local clusters, and kills their nodes or processes. Progress is called with
// one line for each step. Works on this machine; not thread safe. Commands that create or remove a
// cluster hold a lock, so they run one at a time.

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tools/client/members.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::local {

using Progress = std::function<void(const std::string& line)>;

struct UpOptions {
  std::string name = "shoal";
  int nodes = 3;
  std::string runtime = "process";
  int simulated_nodes = 0;
  std::vector<std::string> flags;  // for each shoald
  std::string programs;            // the folder of shoald and shoal-guard
  int ready_timeout_s = 60;
  int workers = 0;           // the last nodes, which join as workers
  bool shared_disk = false;  // the nodes get no disks of their own (disk.hpp)
};

// If a step fails, everything that was created is removed. The error names the step and contains
// the last lines of its log.
Result<ClusterRecord> up(const UpOptions& options, const Progress& progress);

// Removes the cluster with all processes, namespaces, cgroups, mounts and files. Returns ok if it
// does not exist.
Status down(const std::string& name, const Progress& progress);

// Kills everything on a node with SIGKILL, including its guard, shims and pods. The node stays
// down, and connections to its address are refused at once. Returns the time of the kill
// (CLOCK_MONOTONIC in nanoseconds).
Result<int64_t> kill_node(ClusterRecord& record, const std::string& node);

// Starts a node that kill_node() killed. It keeps its data, and runs the programs in the folder
// `programs`, or else those next to this one. Returns before the node is ready.
Status start_killed(ClusterRecord& record, const std::string& node,
                    const std::string& programs = "");

// Kills the node's shoald with SIGKILL. Its guard restarts it.
Status kill_process(const ClusterRecord& record, const std::string& node);

// Writes the cluster's kubeconfig with the credentials that its first running node has for
// the administrator now. Does nothing when they have not changed.
Status refresh_kubeconfig(const ClusterRecord& record);

pid_t shoald_of(const NodeRecord& node);  // 0 if it is not running

// Empty if no node answers.
std::vector<client::Peer> peers_of(const ClusterRecord& record);

}  // namespace shoal::local
