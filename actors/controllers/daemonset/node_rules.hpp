#pragma once
// NodeRules decides on which nodes a DaemonSet runs its pod: those that nodeName, nodeSelector and
// the required node affinity of its template allow, and whose taints the pod tolerates. Pure.

#include <string>
#include <vector>

#include "actors/scheduler/model/pod_class.hpp"
#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::controllers {

struct Eligibility {
  bool should_run = false;  // the node needs a pod
  bool may_stay = false;    // an existing pod keeps running
  bool operator==(const Eligibility&) const = default;
};

class NodeRules {
 public:
  explicit NodeRules(const apps::DaemonSet& set);
  Eligibility of(const core::Node& node) const;
  // The tolerations of the template, and those that every pod of a DaemonSet has.
  const std::vector<core::Toleration>& tolerations() const { return pods_.tolerations; }

 private:
  std::string node_name_;
  scheduler::PodClass pods_;  // only what the choice of nodes depends on
};

// Makes the node the only one on which the pod can run.
void pin_to_node(core::PodSpec& spec, const std::string& node);
// The node of the pod, or the one that it is pinned to. Empty if there is none.
std::string target_node(const core::PodSpec& spec);

}  // namespace shoal::controllers
