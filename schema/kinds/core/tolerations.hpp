#pragma once
// Decides which taints of nodes a pod tolerates. Used by admission, the scheduler, the node
// lifecycle controller and the agent. Pure.

#include <string_view>
#include <vector>

#include "schema/kinds/core/affinity.hpp"

namespace shoal {

// Whether the toleration is about taints with this key and effect. An empty key or effect in the
// toleration stands for all of them. The value is not compared.
bool covers(const core::Toleration& toleration, std::string_view key, std::string_view effect);

// The operators are Exists and Equal, which is the default. Lt and Gt belong to an alpha feature of
// Kubernetes that is off by default; validation refuses them.
bool tolerates(const core::Toleration& toleration, const core::Taint& taint);
// Whether one of the tolerations tolerates the taint.
bool tolerates(const std::vector<core::Toleration>& tolerations, const core::Taint& taint);

}  // namespace shoal
