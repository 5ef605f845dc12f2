#pragma once
// Reads and changes the firewalls of other programs in this network namespace; rules/filter.hpp
// explains the method. Everything blocks and needs CAP_NET_ADMIN. Not thread safe.

#include <optional>

#include "node/network/firewall/rules/firewalld.hpp"

namespace shoal::network {

// FilterReader runs no external program if there is no other firewall, and does not run nft while
// nftables is unchanged.
class FilterReader {
 public:
  // `card` is the name of the interface that has the node's address.
  Result<std::vector<Filter>> read(const std::string& card);

 private:
  std::optional<uint32_t> generation_;  // of nftables, when `in_nftables_` was read
  std::vector<Filter> in_nftables_;
};

// Applies admit_script() in one transaction.
Status change_filter(const Filter& filter, bool admit);

// Replaces the entries of shoal's sets and policies, until firewalld reloads. Returns whether
// anything has changed.
Result<bool> fill_firewalld(const FirewalldEntries& entries);

// Removes everything that shoal has added to the firewalls of other programs.
Status remove_firewall_rules();

}  // namespace shoal::network
