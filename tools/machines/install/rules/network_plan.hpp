#pragma once
// Decides how the nodes of `shoal create` reach each other. Pure.

#include "tools/machines/install/rules/machine_checks.hpp"

namespace shoal::install {

struct NetworkPlan {
  // These have an element for each machine. A NAT address of 0: it has none.
  std::vector<uint32_t> addresses, nat_addresses;
  // Traffic between some of the machines would cross a public network.
  bool is_public = false;
};

// If the nodes use public addresses, or if `constraints.apart` is set, each replica with a private
// address is reached at the public one to which ssh connects.
Result<NetworkPlan> plan_network(FactsList machines, AddressConstraints constraints);

// Whether a plan with `apart` could work where the private addresses do not.
bool has_public_address(FactsList machines);

// Whether the plan gives a node that exists already another NAT address.
bool changes_nat_address(const NetworkPlan& plan, FactsList machines);

// Returns the settings that the node of machine `index` needs for this plan.
Settings network_settings(const NetworkPlan& plan, size_t index);

}  // namespace shoal::install
