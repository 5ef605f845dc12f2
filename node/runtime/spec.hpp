#pragma once
// Describes a pod sandbox and its containers, with the terms of CRI. The caller decides everything
// (addresses, attempts, paths) and prepares it (expanded environment variables, files of volumes);
// the runtime only carries it out. Plain values, pure.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"

namespace shoal::runtime {

// Limits that check_sandbox and check_container (runtime.hpp) enforce.
inline constexpr size_t name_bytes_max = 253;
inline constexpr size_t containers_per_pod_max = 64;
inline constexpr size_t mounts_per_container_max = 256;
inline constexpr size_t spec_bytes_max = 1 << 20;  // encoded size of a ContainerSpec

using Pairs = std::vector<std::pair<std::string, std::string>>;

// The content of a pod's /etc/resolv.conf.
struct Resolver {
  std::vector<std::string> servers, searches, options;
  bool operator==(const Resolver&) const = default;
};

// Forwards a port of the node to the pod.
struct PortMapping {
  std::string protocol;  // TCP, UDP or SCTP
  std::string host_ip;   // empty: all addresses of the node
  uint16_t host_port = 0;
  uint16_t container_port = 0;
};

// A seccomp or AppArmor profile.
struct SecurityProfile {
  enum class Type : uint8_t { runtime_default, unconfined, localhost } type = Type::unconfined;
  std::string name;  // of a localhost profile
};

struct SELinuxLabel {
  std::string user, role, type, level;  // empty: the runtime chooses
  bool operator==(const SELinuxLabel&) const = default;
};

// The security settings that not every runtime or node can apply.
enum class Protection : uint8_t {
  apparmor,
  default_seccomp,
  localhost_seccomp,
  read_only_root,
  recursive_read_only,
  runtime_class,
  selinux,
  strict_groups,
  sysctls,
  user_namespace,
  isolation,  // from the node and from other containers; every runtime with images has it
};

// A runtime must not start the sandbox or container if it lacks the protection.
struct Requirement {
  Protection protection;
  std::string field;  // the field that asks for it, for example spec.hostUsers
};

struct SandboxSpec {
  Uid uid;
  std::string pod_namespace;
  std::string name;
  std::string hostname;  // empty: the pod's name
  // Relative to the root of each cgroup hierarchy, such as "/shoal/kubepods"; empty: no cgroup.
  std::string cgroup_parent;
  bool host_network = false;
  bool host_pid = false;
  bool host_ipc = false;
  // The pod's address, which the caller takes from the node's range; empty: only loopback. With
  // host_network, or if the runtime cannot create network namespaces, the address is only stored.
  std::string ip;
  std::string node_ip;  // source address of the node's route to the pod
  std::string domain;   // of the pod's full name in its hosts file; empty: none
  Pairs host_aliases;   // further lines of the hosts file: address, names
  Pairs sysctls;        // of the pod's own namespaces: "net.ipv4.ip_forward", "1"
  Pairs labels;
  Pairs annotations;  // the simulated runtime reads its instructions from these

  Resolver resolver;  // without servers: the file of the node
  // Only runtimes with Capabilities::images use the following fields.
  std::vector<PortMapping> ports;
  bool share_processes = false;  // the containers have one PID namespace
  bool privileged = false;       // at least one container is privileged
  std::string handler;           // of the pod's RuntimeClass; empty: the default handler
  bool user_namespace = false;   // the pod has user IDs of its own
  SELinuxLabel selinux;

  std::vector<Requirement> requirements;  // including those of its containers
};

// Makes a folder or file of the host available in the container at container_path, an absolute
// path.
struct Mount {
  std::string host_path;
  std::string container_path;
  bool read_only = false;
  enum class Propagation : uint8_t { none, to_container, both } propagation = Propagation::none;
  // The end of host_path that lies inside a volume, such as "/logs/a"; empty: the whole volume.
  std::string sub_path = {};
  std::string image = {};  // the ID of an image whose files are mounted instead of host_path
  bool recursive_read_only = false;  // mounts below it are read-only too, if the runtime can
  std::string volume = {};  // the name in the pod's spec; empty if it is not a volume of the pod
};

// For all fields, 0 means no limit.
struct Resources {
  int64_t cpu_shares = 0;  // cgroup v1 units, 1024 = one core's fair share
  int64_t cpu_quota_us = 0;
  int64_t cpu_period_us = 100'000;
  int64_t memory_limit_bytes = 0;
  int64_t pids_limit = 0;
  // Cannot be lowered below that of the node's process without privileges.
  int32_t oom_score_adj = 0;
  bool operator==(const Resources&) const = default;
};

struct ContainerSpec {
  std::string name;
  // The container's restartCount; (uid, name, attempt) identifies a container.
  uint32_t attempt = 0;
  // The command, followed by args; the first word is searched in PATH. Empty: that of the image.
  std::vector<std::string> command;
  std::vector<std::string> args;
  Pairs env;  // the complete environment; only PATH is added if it is missing
  std::string working_dir;
  std::vector<Mount> mounts;
  Resources resources;
  std::string log_path;  // an absolute path; the runtime creates the folder; CRI log format
  // An absolute path in the container. The runtime creates the file and returns its content with
  // the exit, at most termination_message_bytes_max. Empty: none.
  std::string termination_message_path = "/dev/termination-log";
  std::optional<uint32_t> run_as_user;
  std::optional<uint32_t> run_as_group;
  bool read_only_root = false;
  std::string image;               // the name in the pod's spec
  std::vector<uint32_t> groups;    // supplementary ones, besides the user's own
  uint64_t capabilities = ~0ull;   // only shims of 0.1.0 apply this mask; it must stay full
  bool no_new_privileges = false;  // setuid and file capabilities have no effect
  int32_t stop_signal = 15;        // asks the program to end
  // If the container fails without a termination message, the end of its log is used instead.
  bool message_from_log = false;
  SecurityProfile seccomp;
  std::vector<Requirement> requirements;

  // Only runtimes with Capabilities::images use the following fields.
  std::string image_id;    // Image::id
  std::string image_user;  // Image::user
  // Changes to the runtime's default capabilities, without the prefix CAP_.
  std::vector<std::string> capabilities_added, capabilities_dropped;
  bool privileged = false;
  bool strict_groups = false;  // the groups that the image defines for the user are left out
  bool unmasked_proc = false;
  SELinuxLabel selinux;
  std::optional<SecurityProfile> apparmor;  // not set: the runtime's default, if the node has one
  bool open_stdin = false;
  bool stdin_once = false;  // close standard input when the first client detaches
  bool tty = false;
  std::string target;  // join the PID namespace of this running container of the pod

  std::vector<Mount> devices;            // device files of the host
  std::vector<std::string> cdi_devices;  // by their names in the Container Device Interface
  Pairs annotations;                     // for the runtime, from device plugins
};

inline constexpr size_t termination_message_bytes_max = 4096;

struct ContainerKey {
  Uid pod_uid;
  std::string name;
  uint32_t attempt = 0;
  auto operator<=>(const ContainerKey&) const = default;
};

// Secret; never log it.
struct RegistryLogin {
  std::string username, password;
  bool operator==(const RegistryLogin&) const = default;
};

struct Repository {
  std::string host, port;
  std::string path;  // begins and ends with a slash
};

struct ScopedLogin {
  Repository scope;
  RegistryLogin login;
  bool fallback = false;  // applies only if no other login does
};
using Keyring = std::vector<ScopedLogin>;

enum class PullPolicy : uint8_t { if_not_present, always, never };

struct ImageRequest {
  Uid pod_uid;
  std::string container;
  std::string image;
  PullPolicy policy = PullPolicy::if_not_present;
  std::vector<RegistryLogin> logins;  // tried in order; empty: pull anonymously
  // All logins of the pod. The runtime chooses among them for a mirror, and for the registry of a
  // name without one (logins.hpp).
  Keyring keyring;
  std::string pod_namespace;  // selects the pushed images that the pod may use
};

// An interactive session with a container or a pod.
struct StreamRequest {
  enum class Verb : uint8_t { exec, attach, port_forward } verb = Verb::exec;
  ContainerKey container;            // port_forward uses only pod_uid
  std::vector<std::string> command;  // for exec
  // For exec and attach: the standard streams to connect. With a terminal, `err` is ignored.
  bool in = false, out = false, err = false, tty = false;
  std::vector<uint16_t> ports;  // for port_forward; may be empty if the client speaks SPDY
};

}  // namespace shoal::runtime
