#pragma once
// Plans moves (storage/objects/pod_move.hpp) that spread pods more evenly, for example after a node
// has returned. A pod is moved only if the scheduler would put its replacement on a node with at
// least two fewer pods of the same ReplicaSet. Two fewer pods in total also suffice, unless the
// move would unbalance the ReplicaSet. Only pods of complete Deployments that allow a surge are
// moved, and none with data on their node. Pure.

#include <string>
#include <vector>

#include "storage/objects/view.hpp"

namespace shoal::advice {

struct PodMove {
  std::string namespace_, name;
  Uid uid;
  NodeName from, to;  // `to` is a forecast; the scheduler decides when the pod is moved
};

// The view must have all objects of these kinds.
std::vector<const schema::Kind*> rebalancing_kinds();
// Returns the moves in the order in which to make them. An empty namespace means all.
std::vector<PodMove> plan_rebalance(const objects::View& view, const std::string& namespace_,
                                    size_t moves_max);

std::string to_text(const std::vector<PodMove>& moves);
std::string to_json(const std::vector<PodMove>& moves);

}  // namespace shoal::advice
