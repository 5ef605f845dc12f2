#pragma once
// Chooses the targets of a step. Pure.

#include <string>
#include <vector>

#include "schema/model/walk/select.hpp"
#include "tools/chaos/plan/game_day.hpp"

namespace shoal::chaos {

struct InventoryNode {
  std::string name;
  std::string role;     // Leader, Voter, Learner, Worker or Witness, if it has answered
  std::string problem;  // empty if it is healthy; otherwise such as "is stalled"
  bool allows_faults = true;
  std::vector<std::string> shards;
  schema::Labels labels;
  std::string stopped_at, stopped_by;  // of the last `shoal chaos stop` that has reached it
};

struct InventoryActor {
  std::string path;
  std::string type;
  bool busy = false;  // it probably gets a message during a short fault
};

struct InventoryPod {
  std::string namespace_, name, uid, node;
  schema::Labels labels;
  bool ready = true;
  std::string controller = {};  // the kind of its owner; empty if nothing would replace it
  // A new installation has a pod of the same name, as with StatefulSets and most operators.
  bool has_fixed_name = false;
};

// A PodDisruptionBudget.
struct InventoryBudget {
  std::string name;    // NAMESPACE/NAME
  int64_t needed = 0;  // ready pods
  std::vector<InventoryPod> ready;
};

// The cluster at one moment. Each list is sorted by name, so that a seed repeats its choices.
struct ClusterInventory {
  std::vector<InventoryNode> nodes;
  std::vector<InventoryActor> actors;
  std::vector<InventoryPod> pods;  // only running ones
  bool local = false;              // a cluster of `shoal up`, whose nodes can be powered off
  std::string current_namespace = "default";
  std::string workload_namespace;
  std::vector<InventoryBudget> budgets;
  bool disposable = false;  // the cluster was made for this run, so budgets limit only evictions
  size_t missing_pods = 0;  // that were ready before the first fault, and are not now
};

struct FaultTarget {
  live::FaultSpec spec;  // complete
  std::string actor_type;
  Duration after{0};
  bool may_be_voter = false;  // another seed or leader could select a voter
  size_t fault = 0;           // the index in GameStep::faults
  // Set if a pod was selected, also for a fault of its node.
  std::string namespace_ = {}, pod = {};
};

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
