#include "node/network/dns/forwarding.hpp"

#include <arpa/inet.h>

#include <sstream>

#include "schema/base/ipv4.hpp"

namespace shoal::dns {
namespace {

constexpr size_t name_servers_max = 3;

constexpr std::string_view unbound_options = R"(server:
  # Only forward. The upstream servers validate, and know the private names.
  module-config: "iterator"
  qname-minimisation: no
  harden-below-nxdomain: no
  do-not-query-localhost: no
  unblock-lan-zones: yes
  local-zone: "test." nodefault
  local-zone: "home.arpa." nodefault
  # Use the server that answers fastest. Late answers are dropped, so wait long for each. Unbound
  # blocks a server after 10.5 s of timeouts, which a tenant can cause with a name that nobody
  # answers, so it must forget them earlier.
  fast-server-permil: 1000
  fast-server-num: 1
  infra-cache-min-rtt: 1500
  infra-host-ttl: 9
  infra-keep-probing: yes
  cache-max-ttl: 30
  cache-max-negative-ttl: 5
  msg-cache-size: 4m
  rrset-cache-size: 8m
  num-queries-per-thread: 4096
  outgoing-range: 4096
  outgoing-num-tcp: 16
  outgoing-port-avoid: 0-32767
  # Stands in for missing servers. Without any, Unbound would ask the root servers.
  do-not-query-address: 0.0.0.0/32
)";

bool is_server(const std::string& text) {
  const std::string address = text.substr(0, text.find_first_of("%@"));
  in6_addr ipv6;
  return (parse_ipv4(address) || inet_pton(AF_INET6, address.c_str(), &ipv6) == 1) &&
         text.find_first_of(std::string_view("\"'\\\0", 4)) == text.npos;
}

std::string configuration_of(const Forwarding& forwarding) {
  std::string options(unbound_options), zones;
  for (const auto& [domain, servers] : forwarding) {
    // Unbound answers for some domains by itself, such as "invalid".
    if (!domain.empty()) options += "  local-zone: \"" + domain + ".\" transparent\n";
    zones += "forward-zone:\n  name: \"" + domain + ".\"\n";
    for (const auto& server : servers) zones += "  forward-addr: \"" + server + "\"\n";
    if (servers.empty()) zones += "  forward-addr: 0.0.0.0\n";
  }
  return options + zones;
}

}  // namespace

std::vector<std::string> name_servers_in(const std::string& resolv_conf) {
  std::vector<std::string> servers;
  std::istringstream lines(resolv_conf);
  for (std::string line; servers.size() < name_servers_max && std::getline(lines, line);) {
    std::string keyword, address;
    std::istringstream(line.substr(0, line.find_first_of("#;"))) >> keyword >> address;
    if (keyword == "nameserver" && !address.empty()) servers.push_back(address);
  }
  return servers;
}

std::vector<std::string> unbound_configurations(Forwarding forwarding,
                                                const std::string& own_address) {
  forwarding.try_emplace("");
  size_t longest = 0;
  for (auto& [domain, servers] : forwarding) {
    std::erase_if(servers,
                  [&](const auto& each) { return each == own_address || !is_server(each); });
    longest = std::max(longest, servers.size());
  }
  std::vector<std::string> configurations{configuration_of(forwarding)};
  for (size_t place = 0; place < longest; ++place) {
    Forwarding single;
    for (const auto& [domain, servers] : forwarding) {
      auto& chosen = single[domain];
      if (place < servers.size()) chosen = {servers[place]};
    }
    configurations.push_back(configuration_of(single));
  }
  return configurations;
}

}  // namespace shoal::dns
