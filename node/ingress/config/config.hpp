#pragma once
// Renders the routing table as the configuration of HAProxy 2.6 and later; see
// docs/internals/ingress.md. Endpoints (servers.hpp) and certificates (certificate_list.hpp) are
// separate, because they change without a reload. Pure.

#include <map>
#include <set>

#include "actors/routing/table.hpp"
#include "node/network/rules/addresses.hpp"

namespace shoal::haproxy {

inline constexpr const char *config_file = "haproxy.cfg",
                            *certificate_list_file = "certificates.list",
                            *challenges_file = "challenges.map";

// A TCP port of a Service.
struct ServicePort {
  std::string name;
  int32_t number = 0;
  bool http2 = false;
  uint32_t cluster_ip = 0;  // 0: this node cannot use one
  std::vector<network::Address> endpoints;
};
using Services = std::map<std::string, std::vector<ServicePort>>;  // by namespace/name

// Whether both give the same Config, which is true if only their endpoints differ.
bool same_for_config(const std::vector<ServicePort>& a, const std::vector<ServicePort>& b);

struct Settings {
  // HAProxy has these as its descriptors from `first_socket_fd` on, in this order.
  std::map<routing::ListenerPort, network::Address> ports;
  int control_fd = 0, first_socket_fd = 0;
  unsigned threads = 1;
  uint64_t open_files_max = 1024;
};

// What a rule does with a request. It becomes one `backend` section for each RequestKind.
struct Action {
  std::string namespace_;  // of the rule
  std::string lines;
  std::string service;  // empty: `lines` answer the request
  int32_t port = 0;
  std::string server_options;
};

// The first kind may be repeated at another endpoint, so it gives up on a silent one early.
// tcp-ut limits the time for which data or keepalive probes stay unacknowledged.
struct RequestKind {
  std::string_view suffix;  // of the name of the section
  std::string_view lines, server_options;
};
inline constexpr RequestKind request_kinds[] = {
    {"-get", "  retry-on conn-failure empty-response\n", " tcp-ut 300ms"},
    {"-any", "", " tcp-ut 60s"}};

struct Config {
  std::string head;                          // all sections except those of `actions`
  std::map<std::string, Action> actions;     // by name
  std::map<std::string, std::string> files;  // that `head` refers to, by name
  std::set<std::string> services;            // on which the result depends, also missing ones
  std::set<std::string> namespaces;          // that have rules
  std::set<std::string> over_limit;          // namespaces whose further rules answer 503

  std::string digest() const;
};

// The rules of the namespaces in `closed` answer 503, and none of their texts except for paths is
// in the result. Without a default certificate, the handshake for an unknown name fails.
Config render_config(const routing::Table& table, const objects::View& view,
                     const Settings& settings, const Services& services,
                     const std::set<std::string>& closed, bool has_default_certificate);

// Returns the content of challenges_file. `thumbprint` is empty if the cluster has no ACME account.
std::string render_challenges(const routing::Hosts& hosts, const std::string& thumbprint);

}  // namespace shoal::haproxy
