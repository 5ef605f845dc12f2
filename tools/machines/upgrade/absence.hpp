#pragma once
// A command marks a node before it takes it out of service, so that no other command relies on that
// node's vote. The marks are annotations of the Node. A member without a Node, such as a witness,
// gets a ConfigMap as a stand-in (cluster_state.hpp).

#include "tools/machines/upgrade/cluster_control.hpp"

namespace shoal::upgrade {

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
