#pragma once
// Functions for nftables tables that are not a network::Table. They act on the network namespace of
// the calling thread, block, and need CAP_NET_ADMIN.

#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::network {

// Searches $PATH and the folders of the system for a program. Empty if it is not installed.
std::string find_tool(const std::string& name);
// Runs a program such as iptables-save, and returns its output. The error contains its messages.
Result<std::string> run_tool(const std::vector<std::string>& command,
                             const std::string& script = "");
// Applies a script in one transaction.
Status run_nft(const std::string& script);
// Returns the number of packets in a named counter of a table of the family inet. The error is
// not_found if the table or the counter does not exist.
Result<int64_t> read_counter(const std::string& table, const std::string& counter);
// Returns whether nft is installed and this process may use it.
bool can_run_nft();

}  // namespace shoal::network
