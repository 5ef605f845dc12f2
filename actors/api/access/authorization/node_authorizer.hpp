#pragma once
// Decides what a node (system:node:NAME in the group system:nodes) may do, like the node authorizer
// of Kubernetes: it may read only the objects that its pods use, and write only its own objects.
// Pure.

#include <optional>
#include <string>

#include "actors/api/access/authorization/attributes.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

struct Decision;

// Returns the name of the node, or nothing if the caller is not a node.
std::optional<std::string> node_of(const Caller& caller);

// If this refuses, the roles of the node may still allow the request.
Decision decide_for_node(const objects::View& view, const std::string& node,
                         const Attributes& wanted);

}  // namespace shoal::api
