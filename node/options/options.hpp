#pragma once
// The configuration of shoald. It comes from the command line and from a config file, which
// contains one `key = value` per line with the names of the flags. The command line takes
// precedence. Everything is checked here and stored in one value; no other code reads flags.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/agent/resources/eviction/policy/policy.hpp"
#include "node/runtime/cgroup_driver.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "schema/base/version.hpp"
#include "storage/disk_pressure/disk_pressure.hpp"
#include "storage/log/level/feature_level.hpp"

namespace shoal::options {

struct Endpoint {
  std::string host;  // an IP address, not a name
  uint16_t port = 0;
  std::string to_string() const { return host + ":" + std::to_string(port); }
  bool operator==(const Endpoint&) const = default;
};

enum class RuntimeChoice : uint8_t { process, simulated, cri };

// Options of RuntimeChoice::cri.
struct ContainerOptions {
  std::string socket = "/run/containerd/containerd.sock";
  std::string cni_config_dir = "/etc/cni/net.d";
  std::string kubelet_dir = "/var/lib/kubelet";
  std::string pod_logs_dir = "/var/log/pods";
  Duration pull_timeout = std::chrono::minutes(10);
  uint32_t image_gc_threshold_percent = 85;
  Duration image_gc_age = std::chrono::minutes(2);
  runtime::CgroupDriver cgroup_driver = runtime::CgroupDriver::cgroupfs;
};

// Properties of the Node object. Their flags are those of the kubelet.
struct Registration {
  struct Taint {
    std::string key, value, effect;
  };
  std::map<std::string, std::string> labels;
  std::vector<Taint> taints;  // only for a new Node object
  std::string provider_id;
  int64_t pods_max = 110;
};

// A front proxy authenticates users, and names them in headers (--requestheader-*).
struct FrontProxyOptions {
  std::string ca_file;                     // empty: there is no front proxy
  std::vector<std::string> allowed_names;  // common names of its certificate; empty: all
  std::vector<std::string> user_headers, uid_headers, group_headers, extra_prefixes;  // lower case
  bool operator==(const FrontProxyOptions&) const = default;
};

struct Options {
  std::string name;      // the node's name; defaults to the host name
  std::string data_dir;  // the directory for everything this node stores
  Endpoint listen_api{"0.0.0.0", 6443};
  Endpoint listen_peer{"0.0.0.0", 7443};
  Endpoint listen_kubelet;       // port 0: none, but a worker chooses a free one
  bool no_kubelet_port = false;  // true for --listen-kubelet none
  std::string advertise;         // the address at which other nodes reach this node
  bool init = false;       // create a new cluster, unless the data directory already contains one
  Endpoint join;           // port 0: do not join
  std::string token_file;  // the join token, for `join`
  // The names and values of the flags as they were given, on the command line or in the file.
  std::vector<std::pair<std::string, std::string>> flags;
  std::string zone;  // nodes that can fail together, such as a rack or a site; empty: not known
  // Directory of this node's private key, separate from its data; empty: DATA/identity.
  std::string identity_dir;
  RuntimeChoice runtime = RuntimeChoice::cri;
  bool runtime_given = false;  // true if --runtime was given
  ContainerOptions containers;
  Registration registration;
  agent::ResourcePolicy resources;
  std::string pod_manifest_path;  // folder of static pods; empty: none
  std::string pod_cidr;           // this node's range of pod addresses
  // A new cluster takes its ClusterIPs from this range. The default is 10.96.0.0/16.
  std::optional<Ipv4Range> service_range;
  // A new cluster takes the addresses of all pods from this range. The default is 10.244.0.0/14.
  std::optional<Ipv4Range> cluster_cidr;
  std::string cgroup_root = "shoal";        // parent of the pods' cgroups, in each cgroup hierarchy
  uint32_t simulated_nodes = 0;             // additional nodes that this process simulates
  uint32_t simulated_cpus = 0;              // CPUs per simulated node; 0: as many as this machine
  bool witness = false;                     // only votes in Raft: no state, no API, no pods
  bool worker = false;                      // joins without a replica and without keys
  uint32_t worker_simulated_nodes_max = 0;  // the limit that this replica sets for each worker
  bool lease_bound_statefulsets = false;    // new pods of StatefulSets are lease-bound
  bool no_guard = false;                    // run without shoal-guard, which restarts this program
  std::string scheduler_config;             // a file; empty: the default profile
  bool api_only = false;  // only run the API: no scheduler, agent or other controllers
  // With `api_only`: clients get the warnings of a cluster with this runtime; simulated: none.
  RuntimeChoice imitated_runtime = RuntimeChoice::simulated;
  bool dev = false;  // one node in the foreground, with defaults for trying shoal out
  Duration not_ready_toleration = std::chrono::minutes(5);
  Duration unreachable_toleration = std::chrono::minutes(5);
  Duration early_replacement = std::chrono::seconds(3);
  Duration election_timeout = std::chrono::milliseconds(200);
  Duration scrub_interval = std::chrono::hours(24);  // time between disk checks; 0: never
  Duration history = std::chrono::minutes(5);        // how far back watches can begin
  Duration event_ttl = std::chrono::hours(1);        // an Event lives this long after a write
  log::Levels levels;  // the feature levels that this program supports; tests lower them
  disk_pressure::DiskLimits disk_limits;
  disk_pressure::DiskLimit log_kept = disk_pressure::log_kept_default;
  // The node accepts Faults. Tests can also plant bugs with DATA/apply-fault and DATA/work-fault.
  bool allow_faults = false;
  // These lists contain the names that Kubernetes uses for admission plugins.
  std::vector<std::string> enabled_plugins, disabled_plugins;
  std::string token_auth_file;  // static bearer tokens in the format of kube-apiserver; empty: none
  // New service account tokens name the first issuer. Empty: see shoald --help.
  std::vector<std::string> service_account_issuers;
  std::vector<std::string> service_account_key_files;
  std::string service_account_signing_key_file;
  std::string service_account_jwks_uri;
  std::vector<std::string> api_audiences;
  // The certificate of the API server and its key; empty: issued by the cluster's authority.
  std::string tls_cert_file;
  std::string tls_private_key_file;
  std::vector<std::string> tls_dns_names, tls_addresses;  // added to the issued certificate
  // Authorities whose client certificates are accepted besides those of the cluster; empty: none.
  std::string client_ca_file;
  FrontProxyOptions front_proxy;
  uint64_t list_cache_bytes = uint64_t{128} << 20;  // the size of api::EncodingCache
  // Whether this node changes the routes and nftables of its network namespace, and serves DNS.
  bool manage_network = false;
  bool vxlan = false;         // whether traffic to the pods of other nodes is encapsulated
  bool encrypt = false;       // whether this node makes the cluster encrypt its traffic
  std::string nat_address;    // that a router translates to `advertise`; empty: none
  bool open_firewall = true;  // whether other programs' firewalls get a rule for the cluster
  // The name server of pods. With manage_network, this node serves DNS at this address. Empty: the
  // cluster has no DNS, and pods use the name servers of resolv_conf.
  std::string cluster_dns;
  std::string resolv_conf = "/etc/resolv.conf";  // name servers for names outside the cluster
  Endpoint listen_http, listen_https;            // serve Ingresses; port 0: none
  std::map<uint16_t, bool> gateway_ports;        // further ports for Gateways; true: with TLS
  std::string ingress_access_log;                // empty: in data_dir; "none": none
  std::vector<std::string> ingress_proxies;      // clients that send the PROXY protocol
  bool serves_ingress() const { return listen_http.port != 0 || listen_https.port != 0; }
  std::optional<uint32_t> external_address;  // as it was given
  bool detect_external_address = false;      // look for one on the network cards instead
  std::string api_address_command;           // a path; empty: the API address moves by ARP
  Duration api_address_timeout = std::chrono::minutes(1);  // of one run of that command
  std::vector<uint16_t> own_ports() const;                 // the TCP ports that shoald listens on
  std::string volumes_dir;  // contains local-path volumes; empty: DATA-volumes
  std::string volumes_path() const;
  // The priority levels share as many seats as the sum of these two, as in kube-apiserver.
  uint32_t max_requests_inflight = 400;
  uint32_t max_mutating_requests_inflight = 200;
  // These files configure tokens of other issuers, in the formats of kube-apiserver; empty: none.
  std::string authentication_config;
  std::string token_webhook_config_file;
  // The node writes no audit log if the policy and the path are empty.
  std::string audit_policy_file;
  std::string audit_log_path;
  uint32_t audit_log_max_age_days = 0;  // 0: no limit
  uint32_t audit_log_max_backups = 0;   // 0: no limit
  uint32_t audit_log_max_size_mb = 100;
  bool unsafe_no_fsync = false;  // do not wait for the disk; a crash of the machine loses data
  LogLevel log_level = LogLevel::info;
  // The given flags that a worker ignores, each with the reason.
  std::map<std::string, std::string_view> replica_flags;
};

// What main() must do: either run shoald, or print a text and exit.
struct Invocation {
  enum class Act : uint8_t { run, print } act = Act::run;
  Options options;
  std::string text;  // to print: the help or the version
};

// Returns `invalid` for an unknown flag, a malformed value, or flags that contradict each other.
// The message names the flag and says what to do.
Result<Invocation> parse(const std::vector<std::string>& arguments);

Result<Endpoint> parse_endpoint(std::string_view text);
// Whether the text consists of DNS labels and dots. This is also true for an IPv4 address.
bool is_host_name(std::string_view text);

}  // namespace shoal::options
