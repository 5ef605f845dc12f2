#pragma once
// Stores what shoal knows about a local cluster between two commands: one private JSON file in a
// folder for each cluster. The folder is below /var/lib/shoal-local for root, otherwise below
// ~/.local/state/shoal.

#include "schema/base/fd.hpp"
#include "tools/machines/local/plan.hpp"
#include "tools/machines/local/processes.hpp"

namespace shoal::local {

struct NodeRecord {
  NodePlan plan;
  ProcessId guard;
  bool killed = false;  // by `shoal kill --node`; it stays down
};

struct ClusterRecord {
  ClusterPlan plan;
  std::string runtime = "process";
  int simulated_nodes = 0;
  int workers = 0;
  std::vector<std::string> flags;  // for each shoald
  ProcessId forwarder;
  std::vector<NodeRecord> nodes;

  std::string kubeconfig() const { return plan.folder + "/kubeconfig"; }
  NodeRecord* find(const std::string& node);
};

std::string clusters_folder();
std::string cluster_folder(const std::string& name);

Status save_record(const ClusterRecord& record);
Result<ClusterRecord> load_record(const std::string& name);  // not_found: there is no such cluster
std::vector<std::string> cluster_names();                    // sorted

// A lock that is held while clusters are created or removed, so that two commands never use the
// same addresses.
class ClustersLock {
 public:
  ClustersLock();

  // Removes the folder of all clusters, including the lock's file, if no cluster is left.
  void remove_if_last();

 private:
  Fd fd_;
};

// Keeps other commands from choosing an index until the forwarder has opened its ports. Unlike
// ClustersLock, it also works across users and state folders.
class IndexReservation {
 public:
  // Returns an index that no known cluster uses and whose ports are free. The ports are checked
  // because clusters of other users are not known. Returns unavailable if no index is free.
  Result<int> reserve(int nodes);

 private:
  bool lock(int index);
  Fd fd_;
};

std::string json_quoted(const std::string& text);

}  // namespace shoal::local
