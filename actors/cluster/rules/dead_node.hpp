#pragma once
// Changes a Node object when its node is declared dead and when it returns. Pure.

#include <vector>

#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::cluster {

inline constexpr std::string_view unreachable_taint = "node.kubernetes.io/unreachable";
// An annotation of simulated nodes. Its value is the name of the node whose process simulates them.
inline constexpr std::string_view hosted_by_annotation = "shoal.dev/hosted-by";

// Sets every condition to Unknown, and adds the taint that keeps new pods away.
core::Node declare_dead(core::Node node, WallTime now);
bool is_declared_dead(const core::Node& node);

// Whether the node's agent has reported Ready since the node was declared dead. Reports with an
// older epoch are refused, so the taints can be removed.
bool is_back(const core::Node& node);
core::Node declare_back(core::Node node);

}  // namespace shoal::cluster
