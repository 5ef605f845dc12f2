#pragma once
// Takes a node out of service, temporarily or permanently (docs/how-to/maintenance.md). After an
// error or an interruption, each function can be called again. If the cluster cannot do without the
// node, the error is `majority_needed`.

#include "tools/machines/upgrade/cluster_control.hpp"

namespace shoal::upgrade {

struct DrainRequest {
  std::string node;
  Duration timeout = std::chrono::minutes(5);
  bool force = false;  // proceed although the checks report a loss
};

// Lists the first names for a message: "a, b, c, d, e and 2 more".
std::string some_of(std::vector<std::string> names);

// Keeps new pods away, and evicts all pods but those of DaemonSets and static pods. Returns their
// number.
Result<size_t> begin_maintenance(ClusterControl& cluster, const DrainRequest& request);
// Waits until the node is healthy, removes its marks, and lets it get pods again.
Status end_maintenance(ClusterControl& cluster, const DrainRequest& request);

// Drains a node that is running, ends its membership, calls `clean_machine`, and deletes the Node.
// Returns the number of evicted pods.
Result<size_t> remove_node(ClusterControl& cluster, const DrainRequest& request,
                           const std::function<Status()>& clean_machine);

}  // namespace shoal::upgrade
