#pragma once
// DaemonRound holds the state of one reconcile of a DaemonSet: the nodes with the pods on them, and
// the changes that the steps below ask for. Pure.

#include <set>
#include <string>
#include <vector>

#include "actors/controllers/daemonset/daemonset.hpp"
#include "actors/controllers/daemonset/node_rules.hpp"

namespace shoal::controllers {

struct NodePods {
  std::string name;
  const core::Node* node = nullptr;  // null: it does not exist
  Eligibility eligible;
  // Bound pods come first, then older ones. Omits pods that have ended and are being deleted.
  std::vector<const core::Pod*> pods;
};

struct DaemonRound {
  struct Removal {
    const core::Pod* pod;
    std::vector<objects::Report> reports;
  };

  const apps::DaemonSet& set;
  const std::string& hash;  // of the revision with the template of the DaemonSet
  const Inputs& inputs;
  objects::Plan& plan;
  std::vector<NodePods> nodes;  // sorted by name
  std::vector<std::string> create_on;
  std::vector<Removal> remove;
  std::set<const core::Pod*> stable;  // see stable_pods.hpp; filled only while there are old pods

  bool is_updated(const core::Pod& pod) const;
  // Whether the pod has been ready for minReadySeconds. If it will be later, requeues the
  // DaemonSet.
  bool is_available(const core::Pod& pod);
  // Whether this pod is available and stable, so that another one may be stopped.
  bool is_proven(const core::Pod& pod) { return is_available(pod) && stable.contains(&pod); }
  bool changes_pods() const { return !create_on.empty() || !remove.empty(); }
  void wait(Duration time);
};

void add_nodes(const DaemonSetController::Observed& observed, const NodeRules& rules,
               DaemonRound& round);

void find_stable(DaemonRound& round);

// pods_per_node.cpp: creates missing pods, replaces ended ones, and removes those that should not
// be there.
void correct_nodes(DaemonRound& round);
// rolling_update.cpp: replaces pods of older templates, as far as the update strategy allows.
void roll_nodes(DaemonRound& round);

bool allows_surge(const apps::DaemonSet& set);
apps::DaemonSetStatus status_of(DaemonRound& round);

}  // namespace shoal::controllers
