#pragma once
// Reads what other programs have set up on this machine. All functions block.

#include "node/operations/doctor/rules/ranges.hpp"

namespace shoal::doctor {

// `resolv_conf` is a path.
Result<std::vector<UsedNetwork>> read_used_networks(std::span<const network::Card> cards,
                                                    const std::string& resolv_conf);
// Returns the card that has this address, or one without a name.
network::Card card_with(uint32_t ip, std::span<const network::Card> cards);

// Calls plan_cni(). With `repair`, also creates or removes the link.
Findings check_cni(const std::string& folder, const std::string& pod_range, bool repair);

}  // namespace shoal::doctor
