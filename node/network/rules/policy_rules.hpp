#pragma once
// Computes the nftables table `shoal-policies`, which enforces NetworkPolicies for the pods of one
// node. Pure.

#include <set>

#include "actors/objects/view.hpp"
#include "node/network/rules/addresses.hpp"
#include "node/network/rules/table.hpp"

namespace shoal::network {

inline constexpr std::string_view policies_prefix = "networking.k8s.io/networkpolicies/";

struct PolicyRules {
  Items items;
  std::set<std::pair<std::string, std::string>> too_large;  // namespaces and names of policies
};

// Empty if the cluster has no policies. Otherwise, reads the pods of this node and those in the
// namespaces that their policies refer to.
PolicyRules policy_rules(const objects::View& view, const LocalNode& node);

// A new pod can get an address that is still in the status of its predecessor. PodInterfaces ties
// the address of each pod to the interface at which it was first seen. The new pod has another
// interface, so it has no traffic until the rules are its own.
class PodInterfaces {
 public:
  // `routed` has the index of the interface to which the node routes each address now.
  Items update(const objects::View& view, const LocalNode& node,
               const std::map<uint32_t, uint32_t>& routed);

 private:
  std::map<std::string, uint32_t> by_sandbox_;
};

}  // namespace shoal::network
