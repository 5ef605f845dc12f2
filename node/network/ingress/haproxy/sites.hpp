#pragma once
// A site is a list of matches, which one or more hosts share. Maps lead from the port and the host
// to the site, and from there to the best match that has only a path (maps.hpp). Other matches
// become `use_backend` lines, which a request passes only if one of them ranks higher. Pure. Not
// for other modules.

#include "node/network/ingress/haproxy/actions.hpp"

namespace shoal::haproxy {

// The name of the port's socket in HAProxy, such as "https-443", and the tag of its address.
std::string name_of(const routing::ListenerPort& port);
// Stands for the address of a Gateway in the keys of the maps. Empty if `service` is.
std::string address_tag(const std::string& service);

// Adds the hosts, sites and groups to `config`, and returns the lines for the end of the frontend.
std::string render_sites(const routing::Table& table, const objects::View& view,
                         const Settings& settings, const std::set<std::string>& closed,
                         Actions& actions, Config& config);

}  // namespace shoal::haproxy
