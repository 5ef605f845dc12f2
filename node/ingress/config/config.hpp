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
// Lists the objects (namespace/name) that answer 503 until the next reload; see pacing.hpp.
inline constexpr const char* held_file = "held.map";

// A TCP port of a Service.
struct ServicePort {
  std::string name;
  int32_t number = 0;
  bool http2 = false;
  uint32_t cluster_ip = 0;  // 0: this node cannot use one
  std::vector<network::Address> endpoints;
};
using Services = std::map<std::string, std::vector<ServicePort>>;  // by namespace/name

// Returns true if two versions of a Service differ only in their endpoints, and so give one Config.
bool same_for_config(const std::vector<ServicePort>& a, const std::vector<ServicePort>& b);

struct Settings {
  // HAProxy inherits the sockets of these ports in this order, starting at `first_socket_fd`.
  std::map<routing::ListenerPort, network::Address> ports;
  int control_fd = 0, first_socket_fd = 0;
  unsigned threads = 1;
  uint64_t open_files_max = 1024;
};

// An Action answers or forwards a request. It becomes one `backend` section for each RequestKind.
struct Action {
  std::string namespace_;  // of the rule
  std::string lines;
  std::string service;  // empty: `lines` answer the request
  int32_t port = 0;
  std::string server_options;
};

// HAProxy may repeat a GET request at another endpoint, so it gives up on a silent endpoint early.
// tcp-ut limits the time for which data or keepalive probes stay unacknowledged.
struct RequestKind {
  std::string_view suffix;  // of the name of the section
  std::string_view lines, server_options;
};
inline constexpr RequestKind request_kinds[] = {
    {"-get", "  retry-on conn-failure empty-response\n", " tcp-ut 300ms"},
    {"-any", "", " tcp-ut 60s"}};

// An Ingress or a route of which some rules answer 503, although the object itself is valid.
struct ClosedObject {
  std::string namespace_, name, kind, uid;
  bool refused = false;  // HAProxy has refused the namespace; otherwise, a limit is exceeded
  auto operator<=>(const ClosedObject&) const = default;
};

// Hashes of the rules of an Ingress or a route, which tell whose changes need a reload.
struct Outline {
  std::set<size_t> entries;               // each for a port, a host, a match and its access rules
  std::map<size_t, std::string> guarded;  // the entries that restrict access, with their hosts
  std::set<std::string> hosts;
  size_t actions = 0;  // of all entries
  std::string kind, uid;
  bool operator==(const Outline&) const = default;
};
using Outlines = std::map<std::string, Outline>;  // by namespace/name

struct Config {
  std::string head;                          // all sections except those of `actions`
  std::map<std::string, Action> actions;     // by name
  std::map<std::string, std::string> files;  // the maps and scripts of `head`, by name
  std::set<std::string> services;            // the Services of all rules, also missing ones
  std::set<std::string> namespaces;          // the namespaces that have rules
  std::set<ClosedObject> closed;
  Outlines outlines;

  std::string digest() const;
};

// The rules of the namespaces in `closed` answer 503, and the result contains only their hosts and
// paths. Without a default certificate, the handshake for an unknown name fails.
Config render_config(const routing::Table& table, const objects::View& view,
                     const Settings& settings, const Services& services,
                     const std::set<std::string>& closed, bool has_default_certificate);

// Returns the content of challenges_file. `thumbprint` is empty if the cluster has no ACME account.
std::string render_challenges(const routing::Hosts& hosts, const std::string& thumbprint);

}  // namespace shoal::haproxy
