#pragma once
// Renders the routing table as the configuration of HAProxy 2.6 and later; see
// docs/internals/ingress.md. Maps (routes.hpp), endpoints (servers.hpp) and certificates
// (certificate_list.hpp) are separate, because they change without a reload. Pure.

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

// Returns true if two versions of a Service differ only in their endpoints, and so give one Config.
bool same_for_config(const std::vector<ServicePort>& a, const std::vector<ServicePort>& b);

struct Settings {
  std::map<routing::ListenerPort, network::Address> ports;
  int control_fd = 0;
  unsigned threads = 1;
  uint64_t open_files_max = 1024;
  std::vector<std::string> proxies = {};  // the ranges of clients that send the PROXY protocol
};

// An Action answers or forwards a request. It becomes one `backend` section for each RequestKind.
struct Action {
  std::string object;  // the Ingress or route whose limits apply
  std::string lines;
  std::string service;  // empty: `lines` answer the request
  int32_t port = 0;
  std::string server_options;
  bool shared = false;  // it has Config::shared_lines, so a spare backend can stand in for it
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
  bool is_refused = false;  // true: HAProxy refuses it; false: it exceeds a limit
  auto operator<=>(const ClosedObject&) const = default;
};

// A match of a site with its actions. Either the maps lead to it, or `use_backend` lines do.
struct SiteMatch {
  // Both are empty for a refusal. The key is a hash of its object, its requests and its actions.
  std::string namespace_, key;
  // The path of its requests, or a prefix of it if the maps cannot express the match.
  std::string path;
  bool exact = false, only_grpc = false, has_lines = false;
  std::vector<std::string> actions;  // only one without lines
  std::string values;                // for a shared action
};
// The first match that accepts a request wins. The last one accepts all.
using Site = std::vector<std::shared_ptr<const SiteMatch>>;
// The keys of the matches of a site that have lines.
using LineGroup = std::vector<std::string>;
using LineGroups = std::map<LineGroup, size_t>;  // with their numbers

struct HostKey {
  std::string host;  // as in routing::Table::distinct_hosts()
  routing::ListenerPort port;
  auto operator<=>(const HostKey&) const = default;
};

struct Config {
  std::string head;                            // ends with the frontend, without its `bind` lines
  std::map<std::string, std::string> scripts;  // the files that `head` loads, by name
  LineGroups groups;                           // of the lines in `head`
  std::map<std::string, Action> actions;       // by name
  std::string waiting_action;                  // answers requests whose match the process lacks
  std::string shared_lines;  // forward a request according to the values of its match
  std::vector<Site> sites;
  std::map<HostKey, size_t> hosts;            // indexes of `sites`
  std::map<uint32_t, std::string> addresses;  // ListenerPort::service; empty: shared
  std::set<std::string> services;             // the Services of all rules, also missing ones
  std::set<std::string> namespaces;           // the namespaces that have rules
  std::set<ClosedObject> closed;

  std::string digest_of(const std::string& namespace_) const;  // of its matches and actions
};

// The rules of the namespaces in `closed` answer 503, and the result contains only their hosts and
// paths.
Config render_config(const routing::Table& table, const objects::View& view,
                     const Settings& settings, const Services& services,
                     const std::set<std::string>& closed);

// `sockets` has the port of each socket that HAProxy inherits, starting at `first_fd`. Without a
// default certificate, the handshake for an unknown name fails.
std::string bind_lines(const std::vector<routing::ListenerPort>& sockets, int first_fd,
                       bool has_default_certificate);

// Returns the content of challenges_file. `thumbprint` is empty if the cluster has no ACME account.
std::string render_challenges(const routing::Hosts& hosts, const std::string& thumbprint);

}  // namespace shoal::haproxy
