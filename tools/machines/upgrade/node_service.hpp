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

// A command marks a node before it takes it out of service, so that no other command relies on that
// node's vote. The marks are annotations of the Node. A member without a Node, such as a witness,
// gets a ConfigMap as a stand-in (cluster_state.hpp).

// `cordoned` keeps new pods away.
Status mark_maintenance(ClusterControl& cluster, const std::string& node, bool marked,
                        bool cordoned);
// `plan` is the value of planned_restart_annotation. An empty one removes the mark.
Status mark_restart(ClusterControl& cluster, const std::string& node, const std::string& plan);
Status delete_stand_in(ClusterControl& cluster, const std::string& node);

// Waits until `check` accepts the cluster, marks the node, and checks again. If the second check
// fails, it removes the mark and retries. Of two commands that run at once, at least one therefore
// sees the other's mark.
Status mark_when_safe(ClusterControl& cluster, Duration timeout,
                      const std::function<Status(const ClusterState&)>& check,
                      const std::function<Status(bool marked)>& mark);

}  // namespace shoal::upgrade
