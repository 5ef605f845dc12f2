#pragma once
// Estimates how large the values of a schema can be, as Kubernetes does. The costs of rules are
// computed from these sizes. Internal to this module. Pure.

#include "schema/custom/schema.hpp"

namespace shoal::custom {

// Sets Node::max_elements and Node::min_bytes. They must already be set in the node's children.
void estimate_sizes(Node& node);

}  // namespace shoal::custom
