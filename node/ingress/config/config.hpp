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
  // HAProxy has refused the namespace, or one of the other three limits is exceeded.
  enum class Cause : uint8_t { rules, request_work, passwords, refused } cause = Cause::rules;
  auto operator<=>(const ClosedObject&) const = default;
};

// A match of a site with its actions. Either the maps lead to it, or `use_backend` lines do.
struct SiteMatch {
  ClosedObject object;  // empty for a refusal that every process has
  std::string version;  // of its rule
  // Hashes. `id` covers the object, the requests that the match accepts, and its access rules.
  // `key` also covers the actions.
  std::string id, key;
  // The path of its requests, or a prefix of it if the maps cannot express the match.
  std::string path;
  bool exact = false, only_grpc = false;
  bool has_lines = false, guarded = false;
  bool depends_on_others = false;    // through their Services, or through a limit that they share
  std::vector<std::string> actions;  // only one without lines
  std::string values;                // for a shared action
};
// The first match that accepts a request wins. The last one accepts all.
using Site = std::vector<std::shared_ptr<const SiteMatch>>;
// The keys of the matches of a site that have lines. A site may use any selection of them.
using LineGroup = std::vector<std::string>;

struct HostKey {
  std::string host;  // as in routing::Table::distinct_hosts()
  routing::ListenerPort port;
  auto operator<=>(const HostKey&) const = default;
};

struct Config {
  std::string head;                            // all sections except those of `actions`
  std::map<std::string, std::string> scripts;  // the files that `head` loads, by name
  std::vector<LineGroup> groups;               // of the lines in `head`
  std::map<std::string, Action> actions;       // by name
  std::string waiting_action;                  // answers for a match that waits for a reload
  std::string shared_lines;                    // forward a request as the values of its match say
  std::vector<Site> sites;
  std::map<HostKey, size_t> hosts;   // indexes of `sites`
  std::set<std::string> services;    // the Services of all rules, also missing ones
  std::set<std::string> namespaces;  // the namespaces that have rules
  std::set<ClosedObject> closed;
  std::set<std::string> guest_versions;    // see routing::Table
  std::set<std::string> limited_versions;  // of rules beyond a limit that namespaces share

  std::string digest_of(const std::string& namespace_) const;  // of its matches and actions
};

// The rules of the namespaces in `closed` answer 503, and the result contains only their hosts and
// paths. Without a default certificate, the handshake for an unknown name fails.
Config render_config(const routing::Table& table, const objects::View& view,
                     const Settings& settings, const Services& services,
                     const std::set<std::string>& closed, bool has_default_certificate);

// Returns the content of challenges_file. `thumbprint` is empty if the cluster has no ACME account.
std::string render_challenges(const routing::Hosts& hosts, const std::string& thumbprint);

}  // namespace shoal::haproxy
