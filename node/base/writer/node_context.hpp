#pragma once
// The identity with which the writes of a node are planned. Pure.

#include "actors/api/writes/registry/write.hpp"

namespace shoal::node {

// Sets the caller and the field manager.
inline void act_as_node(const NodeName& node, api::WriteContext& context) {
  context.caller.user = "system:node:" + node;
  context.caller.groups = {std::string(api::group_nodes), std::string(api::group_authenticated)};
  context.manager.name = api::manager_node;
}

// Plans the operation. Its transaction is refused once the node has another epoch.
inline Result<api::PlannedWrite> plan_at_epoch(const api::WriteContext& context,
                                               const NodeName& node, NodeEpoch epoch,
                                               const objects::View& view,
                                               const objects::Operation& operation) {
  SHOAL_ASSIGN(api::PlannedWrite planned, api::plan_operation(context, view, operation));
  planned.transaction.user = context.caller.user;
  planned.transaction.preconditions.push_back(log::precondition::AtNodeEpoch{node, epoch});
  return planned;
}

}  // namespace shoal::node
