#pragma once
// NodeEvaluator filters and scores the nodes for one class of pods, while a batch of pods is
// scheduled. Results of local filters and scores are kept until the node changes. Relations are
// updated with each pod that is placed. The next pod of the same class therefore needs one
// evaluation and a pass over integers. When Cluster::work is exhausted, no node fits, and the
// evaluator must be discarded. Pure; not thread safe.

#include <array>
#include <memory>
#include <optional>
#include <vector>

#include "actors/scheduler/fit_error.hpp"
#include "actors/scheduler/model/cluster.hpp"
#include "actors/scheduler/model/plugin.hpp"

namespace shoal::scheduler {

// Returns a copy of the node in which other pods can be counted.
NodeState copy_of(const NodeState& node, Work& work);

class NodeEvaluator {
 public:
  // Becomes invalid when a node is added or removed, or when a pod is placed without a call of
  // count(). The cluster and the profile must outlive it.
  NodeEvaluator(const Cluster& cluster, ClassPtr pod, const Profile& profile = default_profile());

  const PodClass& pod() const { return *pod_; }
  // Why the pod cannot run on any node, if a precondition does not hold.
  const std::optional<std::string>& obstacle() const { return obstacle_; }
  // Runs all filters. The pod must fit with and without the node's nominees of the same or a higher
  // priority. `node` may be a copy with other pods, if count() was called for the difference.
  Verdict check(const NodeState& node);

  // Returns the positions in Cluster::nodes() of up to `enough` nodes that pass all filters. The
  // search begins at position `start`; `examined` is set to the number of nodes that were checked.
  const std::vector<uint32_t>& feasible(size_t start, size_t enough, size_t& examined);
  // Returns the node with the highest score among the results of feasible(), which must not be
  // empty. `seed` decides between equal scores.
  size_t best(uint64_t seed);

  // Records that pods were added to the node at this position, or removed from it.
  void count(const PodClass& pod, size_t node, PodCount pods);

  // Returns every node with the reasons why it was refused. For pods that fit no node.
  std::vector<RefusedNode> refusals();

 private:
  struct Known {
    uint64_t generation = 0;  // the node's generation when it was evaluated; 0: never
    bool fits = false;
    std::array<int32_t, local_scores_max> scores{};
  };
  struct Prepared {
    const RelationRow* row;
    std::unique_ptr<Relation> relation;
  };
  const Known& local(const NodeState& node);
  int64_t local_steps(const NodeState& node) const;
  bool fits(const NodeState& node);
  Verdict run_filters(const NodeState& node) const;
  template <class Raw>
  void add_scores(int64_t weight, Scale scale, Raw raw);

  const Cluster& cluster_;
  const Profile& profile_;
  ClassPtr pod_;
  std::optional<std::string> obstacle_;
  const int64_t local_steps_;     // to run the local filters and scores on a node without taints
  const int64_t relation_steps_;  // to check a node with the relations
  std::vector<Known> known_;
  std::vector<Prepared> relations_;
  std::vector<uint32_t> feasible_;
  std::vector<int64_t> raw_, totals_;  // for each node in feasible_
};

}  // namespace shoal::scheduler
