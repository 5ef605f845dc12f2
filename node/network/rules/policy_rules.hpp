#pragma once
// Computes the nftables table `shoal-policies`, which enforces NetworkPolicies for the pods of one
// node. Pure.

#include "actors/objects/view.hpp"
#include "node/network/rules/addresses.hpp"
#include "node/network/rules/table.hpp"

namespace shoal::network {

inline constexpr std::string_view policies_prefix = "networking.k8s.io/networkpolicies/";

// Empty if the cluster has no policies. Otherwise, reads the pods of this node and those in the
// namespaces that their policies refer to.
Items policy_items(const objects::View& view, const LocalNode& node);

}  // namespace shoal::network
