#pragma once
// Where the queries for names outside the cluster go, and the configuration of Unbound that sends
// them there (docs/decisions/0040-dns.md). Pure.

#include <map>
#include <string>
#include <vector>

namespace shoal::dns {

// Name servers, as "ADDRESS" or "ADDRESS@PORT", by domain. The domain "" stands for all other
// names.
using Forwarding = std::map<std::string, std::vector<std::string>>;

// Returns the first three name servers in the text of a resolv.conf.
std::vector<std::string> name_servers_in(const std::string& resolv_conf);

// Returns configurations for Unbound. The first has all servers, and each further one has one
// server of each domain. All leave out `own_address` and invalid addresses. Queries fail for a
// domain without servers.
std::vector<std::string> unbound_configurations(Forwarding forwarding,
                                                const std::string& own_address);

}  // namespace shoal::dns
