#pragma once
// The names in the certificates that concern workers. A worker chooses its own name and address, so
// they prove nothing. Pure.

#include "actors/cluster/rules/member.hpp"
#include "actors/net/tls/authority.hpp"

namespace shoal::identity {

// Returns the name by which a replica identifies a worker. It is derived from the member's key, so
// a removed worker's certificate is worthless for a successor with the same name.
std::string worker_server_name(const KeyPin& pin);

// Returns the names for the worker's certificate: worker_server_name(), and the worker's name and
// address unless they could also stand for another server. `of_api` are the names of the API
// server.
tls::ServerNames worker_names(const cluster::Member& worker, const cluster::Members& members,
                              const tls::ServerNames& of_api,
                              const std::vector<Ipv4Range>& service_ranges);

// Returns the sorted addresses of all workers. A replica's certificate includes them, because
// workers relay connections to it.
std::vector<std::string> worker_addresses(const cluster::Members& members);

}  // namespace shoal::identity
