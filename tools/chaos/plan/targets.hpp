#pragma once
// Chooses the targets of a step from an inventory of the cluster. Pure.

#include <string>
#include <vector>

#include "schema/model/walk/select.hpp"
#include "tools/chaos/plan/game_day.hpp"

namespace shoal::chaos {

struct InventoryNode {
  std::string name;
  std::string role;           // Leader, Voter, Learner, Worker or Witness, if it has answered
  std::string problem;        // empty if it is healthy; otherwise a phrase such as "is stalled"
  bool allows_faults = true;  // its shoald runs with --allow-faults
  std::vector<std::string> shards;  // the controller shards that it hosts, such as "deployment-0"
  schema::Labels labels;            // of its Node; read only if a step selects nodes by labels
  // When the last `shoal chaos stop` reached it, and who sent that. Both are empty if none has.
  std::string stopped_at;
  std::string stopped_by;
};

struct InventoryActor {
  std::string path;   // begins with the name of its node, as in "n1/raft"
  std::string type;   // its kind, as `shoal tree` shows it
  bool busy = false;  // it probably gets a message during a short fault
};

struct InventoryPod {
  std::string namespace_;
  std::string name;
  std::string uid;
  std::string node;
  schema::Labels labels;
  bool ready = true;            // it has the condition Ready
  std::string controller = {};  // the kind of its owner; empty if nothing would replace it
  // A new installation has a pod of the same name, as with StatefulSets and most operators.
  bool has_fixed_name = false;
};

// A PodDisruptionBudget.
struct InventoryBudget {
  std::string name;                 // NAMESPACE/NAME
  int64_t needed = 0;               // how many of its pods must stay ready
  std::vector<InventoryPod> ready;  // those of its pods that are ready now
};

// The cluster at one moment. Each list is sorted by name, so that a seed repeats its choices.
struct ClusterInventory {
  std::vector<InventoryNode> nodes;    // all members
  std::vector<InventoryActor> actors;  // read only if a step selects actors or their hosts
  std::vector<InventoryPod> pods;      // the running pods that the steps select
  bool local = false;                  // a cluster of `shoal up`, whose nodes can be powered off
  std::string current_namespace = "default";  // for selectors that name none
  std::string workload_namespace;  // of the run's own pods; empty until the workload runs
  std::vector<InventoryBudget> budgets;
  bool disposable = false;  // the cluster was made for this run, so budgets limit only evictions
  size_t missing_pods = 0;  // how many pods were ready before the first fault, and are not now
};

// A fault with one chosen target.
struct FaultTarget {
  live::FaultSpec spec;       // complete, with its node and its actor, pod or peers
  std::string actor_type;     // the kind of spec.actor; empty without one
  Duration after{0};          // its delay from the beginning of the step
  bool may_be_voter = false;  // another seed or leader could select a voter
  size_t fault = 0;           // the index in GameStep::faults
  // The pod that the selector has matched, also if the fault hits its node. Otherwise empty.
  std::string namespace_ = {};
  std::string pod = {};
};

// Returns the namespace in which the selector looks for pods.
std::string namespace_of(const TargetSelector& select, const ClusterInventory& cluster);

// Returns the names that select these pods in another installation, too. They are sorted.
std::vector<std::string> fixed_pod_names(const TargetSelector& select,
                                         const ClusterInventory& cluster);

// In a pattern, * stands for any part of one name, and ** for any part of the path.
bool matches_path(std::string_view pattern, std::string_view path);

// `choice` is a random number. The faults of a step avoid each other's nodes where they can.
// not_found: a selector has too few matches; the message says which.
Result<std::vector<FaultTarget>> choose_targets(const GameStep& step,
                                                const ClusterInventory& cluster, uint64_t choice);

}  // namespace shoal::chaos
