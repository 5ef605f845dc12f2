#pragma once
// Preemption finds the pods of lower priority that must be deleted so that a pod fits a node. It
// avoids violating PodDisruptionBudgets, but violates them if there is no other way, as Kubernetes
// does. One instance serves one batch, and remembers its victims. Not thread safe; pure.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/scheduler/node_evaluator.hpp"

namespace shoal::scheduler {

// The search ends after this many suitable nodes, if one of them violates no budget.
inline constexpr size_t preemption_candidates_max = 100;

class Preemption {
 public:
  explicit Preemption(const Cluster& cluster) : cluster_(cluster) {}

  struct Outcome {
    std::string message;  // follows "preemption: " in the condition PodScheduled
    NodeName node;        // where the pod will fit; empty: nowhere
    // By pod_key(). Without pods that are already being deleted, or are victims of an earlier pod.
    std::vector<std::string> victims;
  };
  // `refused` has an entry for each node. `nominated` is the node of the pod's last preemption, or
  // empty. `seed` decides where the search begins. It ends early if Cluster::work is exhausted.
  Outcome run(NodeEvaluator& evaluator, const std::vector<RefusedNode>& refused,
              const NodeName& nominated, uint64_t seed);

 private:
  struct Victim;
  struct Candidate;
  using Disruptions = std::map<std::string_view, int32_t>;  // by the key of the budget
  std::vector<Victim> possible_victims(const NodeState& node, int32_t priority) const;
  std::optional<Candidate> try_node(NodeEvaluator& evaluator, const NodeState& node,
                                    Histogram& reasons) const;
  void mark_violations(std::vector<Victim>& victims, Disruptions& disruptions) const;
  Outcome accept(Candidate candidate);
  using Budgets = std::vector<const std::pair<const std::string, Budget>*>;
  const Budgets& budgets_of(const PodClass& pod) const;

  const Cluster& cluster_;
  std::set<std::string, std::less<>> preempted_;
  Disruptions disruptions_;
  mutable std::map<uint64_t, Budgets> budgets_;          // by PodClass::id
  mutable std::map<std::string, int64_t> budget_steps_;  // by namespace
};

}  // namespace shoal::scheduler
