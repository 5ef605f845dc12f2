#include "node/options/options.hpp"

#include <arpa/inet.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <fstream>
#include <sstream>

#include "node/options/flags.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"

namespace shoal::options {
namespace {

constexpr std::string_view usage =
    R"(shoald runs one node of a shoal cluster. Every node is the same program: any of them
answers the Kubernetes API, may hold the state, and may host any controller.

  shoald --dev                                     one node, in the foreground, to try things out
  shoald --advertise 10.0.0.1 --init               the first node of a new cluster
  shoald --advertise 10.0.0.2 --join 10.0.0.1:7443 --token-file token
  shoald --advertise 10.0.0.2                      a node that has been a member before
  shoald --advertise 10.0.0.8 --join 10.0.0.7:7443    the same, after all have moved
  shoald --advertise 10.0.0.9 --witness --join 10.0.0.1:7443 --token-file token

On any node, `shoal token create` prints a join token, and `shoal kubeconfig` a kubeconfig.

)";

// A client needs some time between a list and the watch that continues from it.
constexpr int64_t retention_seconds_min = 10;
constexpr uint64_t log_kept_min = 8u << 20;

void add_token_flags(po::options_description& flags) {
  auto text = [] { return po::value<std::string>(); };
  auto texts = [] { return po::value<std::vector<std::string>>()->composing(); };
  flags.add_options()("token-auth-file", text(),
                      "file of static bearer tokens: token,user,uid,\"group,group\"")(
      "service-account-issuer", texts(),
      "issuer of service account tokens, an https URL. If it is repeated, the first one is that of "
      "new tokens, and all are accepted. Give every node the same issuers, keys and audiences "
      "(default: https://kubernetes.default.svc.cluster.local)")(
      "service-account-key-file", texts(),
      "PEM file with RSA or ECDSA keys or certificates; tokens that one of them has signed are "
      "accepted. May be repeated (default: the key that signs)")(
      "service-account-signing-key-file", text(),
      "PEM file with the private key that signs new tokens (default: the cluster's own key)")(
      "service-account-jwks-uri", text(),
      "where others find the keys that verify tokens (default: /openid/v1/jwks of this node)")(
      "api-audiences", texts(),
      "audiences of the API, separated by commas; tokens for others are refused (default: the "
      "issuers)")(
      "authentication-config", text(),
      "file with an AuthenticationConfiguration: OpenID Connect providers whose tokens are "
      "accepted. Give every node the same file")(
      "authentication-token-webhook-config-file", text(),
      "file in the format of a kubeconfig: a server that is asked about unknown tokens, with "
      "TokenReviews of authentication.k8s.io/v1");
}

void add_scheduler_flags(po::options_description& flags) {
  flags.add_options()("scheduler-config", po::value<std::string>(),
                      "file with a KubeSchedulerConfiguration: profiles of the scheduler. Use the "
                      "same on all nodes, because any of them can run the scheduler");
}

void add_front_proxy_flags(po::options_description& flags) {
  auto texts = [] { return po::value<std::vector<std::string>>()->composing(); };
  flags.add_options()("requestheader-client-ca-file", po::value<std::string>(),
                      "clients with a certificate of these authorities are front proxies: they "
                      "name the user of a request in headers")(
      "requestheader-allowed-names", texts(), "common names of front proxies (default: all)")(
      "requestheader-username-headers", texts(), "headers with the user, such as X-Remote-User")(
      "requestheader-uid-headers", texts(), "headers with the uid, such as X-Remote-Uid")(
      "requestheader-group-headers", texts(), "headers with groups, such as X-Remote-Group")(
      "requestheader-extra-headers-prefix", texts(),
      "prefixes of headers with further attributes, such as X-Remote-Extra-");
}

void add_audit_flags(po::options_description& flags) {
  auto text = [] { return po::value<std::string>(); };
  auto number = [] { return po::value<uint32_t>(); };
  flags.add_options()("audit-policy-file", text(),
                      "file with a Policy of audit.k8s.io/v1: which requests are recorded")(
      "audit-log-path", text(), "file that requests to this node are recorded in (-: the output)")(
      "audit-log-maxage", number(), "days after which old audit logs are deleted (default: never)")(
      "audit-log-maxbackup", number(), "how many old audit logs are kept (default: all)")(
      "audit-log-maxsize", number(), "megabytes after which a new audit log begins (default: 100)");
}

void add_network_and_volume_flags(po::options_description& flags) {
  auto text = [] { return po::value<std::string>(); };
  flags.add_options()(
      "manage-network", po::bool_switch(),
      "provide Services, NetworkPolicies, DNS and routes to the pods of other nodes. Needs root, "
      "and changes the routes and nftables of this machine; see docs/reference/networking.md")(
      "vxlan", po::bool_switch(), "reach other nodes' pods by VXLAN; give it to all nodes or none")(
      "encrypt", po::bool_switch(),
      "encrypt all traffic between nodes with WireGuard. Once any replica has started with this "
      "flag, the whole cluster encrypts, and it never stops")(
      "nat-address", text(),
      "public address that a router translates to --advertise, as in most clouds. Other nodes "
      "connect there. Needs --encrypt")(
      "cluster-dns", text(),
      "address of the name server of pods. With --manage-network, this node serves DNS there, and "
      "it must be in 169.254.0.0/16 (default: 169.254.20.10 with --manage-network, otherwise "
      "none)")(
      "resolv-conf", text(),
      "file with the name servers for names outside the cluster (default: /etc/resolv.conf; "
      "/dev/null: none)")("volumes-dir", text(),
                          "folder for the data of local-path volumes (default: DATA-volumes)");
  add_ingress_flags(flags);
  add_address_flags(flags);
}

// Flags of the API server, for users of kube-apiserver and for test environments.
void add_api_flags(po::options_description& flags) {
  auto text = [] { return po::value<std::string>(); };
  flags.add_options()(
      "tls-cert-file", text(),
      "certificate of the API server, followed by intermediate ones (default: issued by the "
      "cluster's authority). A new certificate in this file is used within 10 s. Other nodes "
      "always get an issued one")("tls-private-key-file", text(),
                                  "the private key of --tls-cert-file")(
      "tls-san", po::value<std::vector<std::string>>()->composing(),
      "further DNS names and IP addresses for the issued certificate, such as those of a load "
      "balancer, separated by commas. Give every node the same value")(
      "client-ca-file", text(),
      "also accept client certificates that the authorities in this file signed: the common name "
      "is the user, the organizations are the groups")(
      "list-cache", text(),
      "memory for encoded objects, from which lists are put together (default: 128MiB; 0: none)")(
      "max-requests-inflight", po::value<uint32_t>(),
      "this number plus --max-mutating-requests-inflight is the number of seats that the priority "
      "levels of the API share on this node (default: 400)")(
      "max-mutating-requests-inflight", po::value<uint32_t>(),
      "see --max-requests-inflight (default: 200)")(
      "unsafe-no-fsync", po::bool_switch(),
      "tests: never wait until data is on the disk. A crash of the machine can lose or damage all "
      "data of this node")(
      "service-cluster-ip-range", text(),
      "range from which Services get their cluster IPs. A cluster keeps the range that it was "
      "created with. Give every node the same value (default: 10.96.0.0/16)")(
      "enable-admission-plugins", po::value<std::vector<std::string>>()->composing(),
      "admission plugins that run besides the default ones: DenyServiceExternalIPs. Give every "
      "node the same value")(
      "disable-admission-plugins", po::value<std::vector<std::string>>()->composing(),
      "admission plugins that do not run, such as ServiceAccount,PodSecurity. Give every node the "
      "same value");
}

void add_disk_flags(po::options_description& flags) {
  auto text = [] { return po::value<std::string>(); };
  flags.add_options()(
      "disk-soft", text(),
      "with less free space than this (2GiB, 5%) creating objects is refused (default: 1GiB, of a "
      "small disk 15%)")("disk-critical", text(),
                         "with less free space than this the node is not ready and does not lead "
                         "(default: 128MiB, of a small disk 5%)")(
      "log-kept", text(),
      "size of the log that is kept for members which were away; those that need more are sent the "
      "whole state (default: 512MiB, of a small disk 6%)")(
      "allow-faults", po::bool_switch(),
      "let users who may create Faults inject failures into this node, as `shoal chaos run` does");
}

void add_simulation_flags(po::options_description& flags) {
  auto add = flags.add_options();
  add("simulated-nodes", po::value<uint32_t>(), "number of additional nodes to simulate");
  add("simulated-cpus", po::value<uint32_t>(),
      "CPUs of each simulated node, with 8 GiB of memory per CPU (default: as this machine)");
}

void add_worker_flags(po::options_description& flags) {
  auto add = flags.add_options();
  add("worker", po::bool_switch(),
      "join as a worker, without a replica and keys (default: after the first nine nodes)");
  add("worker-simulated-nodes-max", po::value<uint32_t>(),
      "how many nodes each worker may simulate. Give every replica the same value (default: 0)");
}

po::options_description described() {
  po::options_description flags("Flags");
  auto text = [] { return po::value<std::string>(); };
  flags.add_options()("help,h", "this text")("version", "print the version")(
      "config", text(), "file with more flags, one `name = value` on each line")(
      "name", text(), "name of this node (default: the host's name)")(
      "data-dir", text(), "directory for the data of this node (default: /var/lib/shoal)")(
      "identity-dir", text(), "directory for the key of this node (default: DATA/identity)")(
      "zone", text(), "failure zone of this node; voters and pods are spread over zones")(
      "listen-api", text(), "address:port of the API (default: 0.0.0.0:6443, including IPv6)")(
      "listen-peer", text(), "address:port for other nodes (default: 0.0.0.0:7443)")(
      "listen-kubelet", text(),
      "address:port of the kubelet API, or none (default: port 10250 at the address of "
      "--listen-api if that has port 6443, otherwise none, or any free port on a worker)")(
      "advertise", text(),
      "address at which other nodes reach this node (default: that of --listen-peer)")(
      "init", po::bool_switch(),
      "create a new cluster, unless the data directory already belongs to one. Refused if the "
      "machine has lost the data directory of a cluster with other nodes")(
      "join", text(),
      "peer address:port of any member of the cluster to join. A node that has already joined uses "
      "it to find members that have moved")("token-file", text(),
                                            "file with the join token of that cluster")(
      "witness", po::bool_switch(),
      "run as the third voter of a cluster of two nodes, without state, API and pods")(
      "runtime", text(),
      "cri (containerd; default), process (programs of this host; default with --dev) or "
      "simulated")("pod-cidr", text(),
                   "range of this node's pods (default: chosen from --cluster-cidr)")(
      "cgroup-root", text(), "cgroup of this node below every hierarchy (default: shoal)")(
      "dev", po::bool_switch(),
      "run a single node for development, with all files in one private directory")(
      "default-not-ready-toleration-seconds", po::value<int64_t>(),
      "how long pods tolerate a node that is not ready (default: 300)")(
      "default-unreachable-toleration-seconds", po::value<int64_t>(),
      "how long pods tolerate a node that cannot be reached (default: 300)")(
      "early-replacement-seconds", po::value<int64_t>(),
      "how long a node is dead before ReplicaSets replace its pods; same on all nodes (default: "
      "3)")("lease-bound-statefulsets", po::bool_switch(),
            "new pods of StatefulSets never run twice; set it on all nodes")(
      "scrub-interval-seconds", po::value<int64_t>(),
      "seconds between two checks of this node's disk for damage (default: 86400; 0: never)")(
      "history-seconds", po::value<int64_t>(),
      "how long the cluster keeps the history of changes. A watch or a paged list that goes on "
      "from an older resourceVersion gets 410 Expired and has to list again. More needs more "
      "memory on every node. Give every node the same value: the leader's counts (default: 300)")(
      "event-ttl-seconds", po::value<int64_t>(),
      "how long an Event is kept after it was last written. Give every node the same value: the "
      "leader's counts (default: 3600)")(
      "no-guard", po::bool_switch(),
      "run without shoal-guard, the parent process that restarts shoald")(
      "feature-level-max", po::value<uint32_t>(),
      "highest feature level to support, for rehearsing an upgrade; see docs/how-to/upgrades.md")(
      "api-only", po::bool_switch(),
      "tests: only run the API, without scheduler, pods and controllers. Deleted namespaces "
      "disappear with their contents after 2 s. With --runtime cri, clients get the warnings of a "
      "real cluster")("log-level", text(), "error, warn, info or debug (default: info)");
  add_worker_flags(flags);
  add_disk_flags(flags);
  add_pod_flags(flags);
  add_token_flags(flags);
  add_front_proxy_flags(flags);
  add_audit_flags(flags);
  add_scheduler_flags(flags);
  add_network_and_volume_flags(flags);
  add_range_flags(flags);
  add_api_flags(flags);
  add_simulation_flags(flags);
  return flags;
}

std::string host_name() {
  char name[256] = {};
  if (gethostname(name, sizeof name - 1) != 0) return "node";
  return name;
}

void set_number(const po::variables_map& given, const char* flag, uint32_t& target) {
  if (given.count(flag)) target = given[flag].as<uint32_t>();
}

Status set_endpoint(const po::variables_map& given, const char* flag, Endpoint& target) {
  if (!given.count(flag)) return {};
  auto endpoint = parse_endpoint(given[flag].as<std::string>());
  if (!endpoint.ok()) return wrong(flag, endpoint.status().message());
  target = *endpoint;
  return {};
}

Status set_limit(const po::variables_map& given, const char* flag,
                 disk_pressure::DiskLimit& target) {
  if (!given.count(flag)) return {};
  auto limit = disk_pressure::parse_limit(given[flag].as<std::string>());
  if (!limit.ok()) return wrong(flag, limit.status().message());
  target = *limit;
  return {};
}

Status set_size(const po::variables_map& given, const char* flag, uint64_t& target) {
  if (!given.count(flag)) return {};
  const auto& text = given[flag].as<std::string>();
  const auto size = disk_pressure::parse_limit(text);
  if (!size.ok() || !size->bytes)
    return wrong(flag, "'" + text + "' is not a size (512MiB, 2GiB, bytes)");
  target = *size->bytes;
  return {};
}

Status set_levels(const po::variables_map& given, log::Levels& levels) {
  if (!given.count("feature-level-max")) return {};
  const auto highest = given["feature-level-max"].as<uint32_t>();
  if (!levels.know(highest))
    return wrong("feature-level-max", "must be between " + std::to_string(levels.lowest) + " and " +
                                          std::to_string(levels.highest));
  levels.highest = highest;
  return {};
}

bool is_dns_label(std::string_view name) {
  if (name.empty() || name.size() > 63) return false;
  for (char c : name) {
    if (!((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-')) return false;
  }
  return name.front() != '-' && name.back() != '-';
}

// The zone becomes the value of a label, so the same rules apply.
bool is_zone(std::string_view name) {
  auto alphanumeric = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  if (name.empty()) return true;
  if (name.size() > 63 || !alphanumeric(name.front()) || !alphanumeric(name.back())) return false;
  return std::all_of(name.begin(), name.end(),
                     [&](char c) { return alphanumeric(c) || c == '-' || c == '_' || c == '.'; });
}

Status check(const Options& o) {
  if (!is_dns_label(o.name))
    return wrong("name", "'" + o.name + "' is not a DNS label (a-z, 0-9, -, at most 63)");
  if (!is_zone(o.zone))
    return wrong("zone", "'" + o.zone + "' is not a label's value (letters, digits, -, _ and .)");
  if (o.init && o.join.port) return wrong("join", "cannot be given together with --init");
  if (o.witness && (o.init || o.simulated_nodes > 0))
    return wrong("witness", "cannot be given together with --init, --dev or --simulated-nodes");
  if (o.worker && (o.init || o.witness))
    return wrong("worker", "cannot be given together with --init, --dev or --witness");
  if (o.simulated_nodes > 10000) return wrong("simulated-nodes", "at most 10000");
  if (o.worker_simulated_nodes_max > 10000)
    return wrong("worker-simulated-nodes-max", "at most 10000");
  const bool simulates = o.simulated_nodes > 0 || o.runtime == RuntimeChoice::simulated;
  if (o.simulated_cpus > 0 && (!simulates || o.simulated_cpus > 4096))
    return wrong("simulated-cpus", "at most 4096, and only for simulated nodes");
  if (auto limits = disk_pressure::check_limits(o.disk_limits); !limits.ok())
    return wrong("disk-critical", limits.message());
  if (o.log_kept.bytes.value_or(log_kept_min) < log_kept_min)
    return wrong("log-kept", "must be at least 8MiB");
  if (o.tls_cert_file.empty() != o.tls_private_key_file.empty())
    return wrong("tls-cert-file", "needs --tls-private-key-file, and the other way round");
  if (o.audit_policy_file.empty() != o.audit_log_path.empty())
    return wrong("audit-policy-file", "needs --audit-log-path, and the other way round");
  if (o.audit_log_max_size_mb == 0) return wrong("audit-log-maxsize", "must be at least 1");
  return {};
}

Status set_log_level(const po::variables_map& given, LogLevel& level) {
  using enum LogLevel;
  static const std::map<std::string, LogLevel> levels{
      {"debug", debug}, {"info", info}, {"warn", warning}, {"warning", warning}, {"error", error}};
  std::string name = "info";
  set_text(given, "log-level", name);
  const auto found = levels.find(name);
  if (found == levels.end())
    return wrong("log-level", "'" + name + "' is not one of error, warn, info, debug");
  level = found->second;
  return {};
}

void fill_defaults(Options& o) {
  if (o.dev) {
    o.init = true;
    if (o.name.empty()) o.name = "dev";
    if (o.data_dir.empty()) {
      const char* home = getenv("HOME");
      o.data_dir = std::string(home ? home : "/tmp") + "/.local/state/shoal-dev";
    }
    if (o.listen_api.host == "0.0.0.0") o.listen_api.host = "127.0.0.1";
    if (o.listen_peer.host == "0.0.0.0") o.listen_peer.host = "127.0.0.1";
  }
  if (o.api_only && o.runtime_given) o.imitated_runtime = o.runtime;
  if (o.api_only) o.runtime = RuntimeChoice::simulated;  // there are no pods
  if (o.name.empty()) o.name = host_name();
  if (o.data_dir.empty()) o.data_dir = "/var/lib/shoal";
  if (o.advertise.empty())
    o.advertise = o.listen_peer.host == "0.0.0.0" ? "127.0.0.1" : o.listen_peer.host;
}

// A node whose API has an unusual port probably shares its address with other nodes.
Status set_kubelet_endpoint(const po::variables_map& given, Options& o) {
  const bool has_pods = !o.api_only && !o.witness;
  if (!given.count("listen-kubelet")) {
    if (has_pods && o.listen_api.port == 6443) o.listen_kubelet = {o.listen_api.host, 10250};
    return {};
  }
  o.no_kubelet_port = given["listen-kubelet"].as<std::string>() == "none";
  if (o.no_kubelet_port) return {};
  if (!has_pods) return wrong("listen-kubelet", "cannot be given with --api-only or --witness");
  SHOAL_TRY(set_endpoint(given, "listen-kubelet", o.listen_kubelet));
  return o.listen_kubelet.port == 0 ? wrong("listen-kubelet", "needs a port, or none") : Status();
}

Status set_network_and_volumes(const po::variables_map& given, Options& o) {
  o.manage_network = given["manage-network"].as<bool>();
  o.vxlan = given["vxlan"].as<bool>();
  if (o.vxlan && !o.manage_network) return wrong("vxlan", "needs --manage-network");
  o.encrypt = given["encrypt"].as<bool>();
  if (o.encrypt && !o.manage_network && !o.witness)
    return wrong("encrypt", "needs --manage-network");
  set_text(given, "nat-address", o.nat_address);
  if (!o.nat_address.empty() && (!parse_ipv4(o.nat_address) || !o.encrypt))
    return wrong("nat-address", "needs an IPv4 address, and --encrypt");
  if (o.manage_network) o.cluster_dns = "169.254.20.10";
  set_text(given, "cluster-dns", o.cluster_dns);
  set_text(given, "resolv-conf", o.resolv_conf);
  set_text(given, "volumes-dir", o.volumes_dir);
  if (!o.volumes_dir.empty() && !o.volumes_dir.starts_with('/'))
    return wrong("volumes-dir", "must be an absolute path");
  if (!o.pod_cidr.empty() && !parse_ipv4_range(o.pod_cidr))
    return wrong("pod-cidr", "'" + o.pod_cidr + "' is not a range such as 10.244.1.0/24");
  if (given.count("resolv-conf") && !std::ifstream(o.resolv_conf))
    return wrong("resolv-conf", "cannot read '" + o.resolv_conf + "'");
  if (!o.cluster_dns.empty() && !parse_ipv4(o.cluster_dns))
    return wrong("cluster-dns", "'" + o.cluster_dns + "' is not an IPv4 address");
  if (o.manage_network && !o.cluster_dns.starts_with("169.254."))
    return wrong("cluster-dns", "must be in 169.254.0.0/16, because every node takes this address");
  if (o.manage_network && (o.api_only || o.witness))
    return wrong("manage-network", "cannot be given together with --api-only or --witness");
  return set_ingress_options(given, o);
}

Status set_front_proxy(const po::variables_map& given, FrontProxyOptions& o) {
  const auto set_headers = [&](const char* flag, std::vector<std::string>& names) {
    set_texts(given, flag, true, names);
    for (auto& name : names) name = to_lower(name);
  };
  set_text(given, "requestheader-client-ca-file", o.ca_file);
  set_texts(given, "requestheader-allowed-names", true, o.allowed_names);
  set_headers("requestheader-username-headers", o.user_headers);
  set_headers("requestheader-uid-headers", o.uid_headers);
  set_headers("requestheader-group-headers", o.group_headers);
  set_headers("requestheader-extra-headers-prefix", o.extra_prefixes);
  if (o == FrontProxyOptions() || (!o.ca_file.empty() && !o.user_headers.empty())) return {};
  return wrong("requestheader-client-ca-file",
               "a front proxy needs this flag and --requestheader-username-headers");
}

Status set_seats(const po::variables_map& given, Options& o) {
  constexpr uint64_t seats_max = 1'000'000;
  set_number(given, "max-requests-inflight", o.max_requests_inflight);
  set_number(given, "max-mutating-requests-inflight", o.max_mutating_requests_inflight);
  const uint64_t seats = uint64_t{o.max_requests_inflight} + o.max_mutating_requests_inflight;
  if (seats > 0 && seats <= seats_max) return {};
  return wrong("max-requests-inflight",
               "the sum with --max-mutating-requests-inflight must be between 1 and " +
                   std::to_string(seats_max));
}

void set_simulation(const po::variables_map& given, Options& o) {
  set_number(given, "simulated-nodes", o.simulated_nodes);
  set_number(given, "simulated-cpus", o.simulated_cpus);
  set_number(given, "worker-simulated-nodes-max", o.worker_simulated_nodes_max);
}

Result<Options> from_flags(const po::variables_map& given) {
  Options o;
  set_text(given, "name", o.name);
  set_text(given, "data-dir", o.data_dir);
  set_text(given, "advertise", o.advertise);
  set_text(given, "token-file", o.token_file);
  set_text(given, "identity-dir", o.identity_dir);
  set_text(given, "zone", o.zone);
  set_text(given, "pod-cidr", o.pod_cidr);
  set_text(given, "cgroup-root", o.cgroup_root);
  set_text(given, "token-auth-file", o.token_auth_file);
  set_text(given, "service-account-signing-key-file", o.service_account_signing_key_file);
  set_text(given, "service-account-jwks-uri", o.service_account_jwks_uri);
  set_texts(given, "service-account-issuer", false, o.service_account_issuers);
  set_texts(given, "service-account-key-file", false, o.service_account_key_files);
  set_texts(given, "api-audiences", true, o.api_audiences);
  set_text(given, "tls-cert-file", o.tls_cert_file);
  set_text(given, "tls-private-key-file", o.tls_private_key_file);
  set_text(given, "client-ca-file", o.client_ca_file);
  set_text(given, "authentication-config", o.authentication_config);
  set_text(given, "authentication-token-webhook-config-file", o.token_webhook_config_file);
  set_text(given, "scheduler-config", o.scheduler_config);
  set_text(given, "audit-policy-file", o.audit_policy_file);
  set_text(given, "audit-log-path", o.audit_log_path);
  set_number(given, "audit-log-maxage", o.audit_log_max_age_days);
  set_number(given, "audit-log-maxbackup", o.audit_log_max_backups);
  set_number(given, "audit-log-maxsize", o.audit_log_max_size_mb);
  SHOAL_TRY(set_log_level(given, o.log_level));
  set_texts(given, "enable-admission-plugins", true, o.enabled_plugins);
  set_texts(given, "disable-admission-plugins", true, o.disabled_plugins);
  SHOAL_TRY(set_endpoint(given, "listen-api", o.listen_api));
  SHOAL_TRY(set_endpoint(given, "listen-peer", o.listen_peer));
  SHOAL_TRY(set_endpoint(given, "join", o.join));
  SHOAL_TRY(set_range_options(given, o));
  SHOAL_TRY(set_levels(given, o.levels));
  SHOAL_TRY(set_limit(given, "disk-soft", o.disk_limits.soft));
  SHOAL_TRY(set_limit(given, "disk-critical", o.disk_limits.critical));
  SHOAL_TRY(set_limit(given, "log-kept", o.log_kept));
  SHOAL_TRY(set_seats(given, o));
  SHOAL_TRY(set_front_proxy(given, o.front_proxy));
  SHOAL_TRY(set_size(given, "list-cache", o.list_cache_bytes));
  SHOAL_TRY(set_seconds(given, "default-not-ready-toleration-seconds", o.not_ready_toleration));
  SHOAL_TRY(set_seconds(given, "default-unreachable-toleration-seconds", o.unreachable_toleration));
  SHOAL_TRY(set_seconds(given, "early-replacement-seconds", o.early_replacement));
  SHOAL_TRY(set_seconds(given, "scrub-interval-seconds", o.scrub_interval));
  SHOAL_TRY(set_seconds(given, "history-seconds", o.history, retention_seconds_min));
  SHOAL_TRY(set_seconds(given, "event-ttl-seconds", o.event_ttl, retention_seconds_min));
  o.init = given["init"].as<bool>();
  o.dev = given["dev"].as<bool>();
  o.witness = given["witness"].as<bool>();
  o.worker = given["worker"].as<bool>();
  o.lease_bound_statefulsets = given["lease-bound-statefulsets"].as<bool>();
  o.allow_faults = given["allow-faults"].as<bool>();
  o.no_guard = given["no-guard"].as<bool>();
  o.api_only = given["api-only"].as<bool>();
  o.unsafe_no_fsync = given["unsafe-no-fsync"].as<bool>();
  set_simulation(given, o);
  SHOAL_TRY(set_tls_names(given, o));
  SHOAL_TRY(set_network_and_volumes(given, o));
  SHOAL_TRY(set_pod_options(given, o));
  fill_defaults(o);
  if (has_volumes_in_data_dir(o)) return wrong("volumes-dir", "must be outside the data directory");
  SHOAL_TRY(set_kubelet_endpoint(given, o));
  SHOAL_TRY(set_address_options(given, o));
  SHOAL_TRY(check(o));
  SHOAL_TRY(note_replica_flags(given, o));
  return o;
}

// `shoald --help=json`, from which tools/dev/site generates the man page and the reference.
std::string flags_json(const po::options_description& flags) {
  json::Array options;
  for (const auto& flag : flags.options())
    options.push_back(json::Members{{"name", flag->long_name()},
                                    {"value", flag->semantic()->max_tokens() > 0 ? "VALUE" : ""},
                                    {"help", flag->description()}});
  return json::print(json::Members{{"help", usage}, {"options", std::move(options)}}) + "\n";
}

}  // namespace

Result<Endpoint> parse_endpoint(std::string_view text) {
  auto colon = text.rfind(':');
  auto bad = [&](std::string why) {
    return Status(Code::invalid, "'" + std::string(text) + "' " + why);
  };
  if (colon == std::string_view::npos) return bad("is not address:port");
  Endpoint endpoint;
  endpoint.host = text.substr(0, colon);
  in_addr address{};
  if (inet_pton(AF_INET, endpoint.host.c_str(), &address) != 1)
    return bad("does not start with an IPv4 address");
  const auto port = parse_integer<uint16_t>(text.substr(colon + 1));
  if (!port) return bad("does not end with a port between 0 and 65535");
  endpoint.port = *port;
  return endpoint;
}

Result<Invocation> parse(const std::vector<std::string>& arguments) {
  auto flags = described();
  if (arguments.size() == 1 && arguments[0] == "--help=json")
    return Invocation{Invocation::Act::print, {}, flags_json(flags)};
  po::variables_map given;
  decltype(Options::flags) texts;
  try {
    store_flags(po::command_line_parser(arguments).options(flags).positional({}).run(), given,
                texts);
    if (given.count("config")) {
      const auto& path = given["config"].as<std::string>();
      std::ifstream file(path);
      if (!file) return wrong("config", "cannot read '" + path + "'");
      store_flags(po::parse_config_file(file, flags), given, texts);
    }
  } catch (const po::error& error) {
    return Status(Code::invalid, std::string(error.what()) + "; see shoald --help");
  }
  Invocation invocation;
  if (given.count("help") || given.count("version")) {
    std::ostringstream text;
    if (given.count("help"))
      text << usage << flags;
    else
      text << "shoald " << version << " (Kubernetes API 1.37)\n";
    invocation.act = Invocation::Act::print;
    invocation.text = text.str();
    return invocation;
  }
  SHOAL_ASSIGN(invocation.options, from_flags(given));
  invocation.options.flags = std::move(texts);
  return invocation;
}

std::vector<uint16_t> Options::own_ports() const {
  std::vector<uint16_t> ports;
  for (const auto& each : {listen_api, listen_peer, listen_kubelet, listen_http, listen_https})
    if (each.port != 0) ports.push_back(each.port);
  for (const auto& [port, with_tls] : gateway_ports) ports.push_back(port);
  return ports;
}

}  // namespace shoal::options
