#pragma once
// AgentSetup contains everything that the agent of one node needs from the process.

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "node/agent/parts/event_recorder.hpp"
#include "node/agent/parts/host_ports.hpp"
#include "node/agent/parts/write_permits.hpp"
#include "node/base/writer/token_source.hpp"
#include "node/runtime/mailbox/runtime_ref.hpp"
#include "schema/base/executor.hpp"
#include "schema/model/api/quantity.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/objects/plan.hpp"
#include "storage/replica/handles.hpp"

namespace shoal {
class BlockingPool;
}
namespace shoal::runtime {
class ImageSource;
}
namespace shoal::plugins {
class PodRequests;
struct Prepared;
}  // namespace shoal::plugins

namespace shoal::agent {

// Many pods can fill these places while the replicas are slow. Other writes then wait.
inline constexpr size_t status_writes_inflight_max = 64;  // for each node
inline constexpr Duration write_timeout = 30s;
// Minimum time between two writes for the same pod.
inline constexpr Duration status_write_gap = 200ms;
// Average time between two checks for pods of this node. After a quiet period, a real node may
// check reconcile_burst times without waiting.
inline constexpr Duration reconcile_gap = 20ms;
inline constexpr int reconcile_burst = 16;
inline constexpr size_t pods_per_node_max = 4096;

// The resources and properties of a node; see measure_node().
struct NodeFacts {
  std::string hostname;  // empty: the node's name
  std::string internal_ip;
  uint16_t kubelet_port = 0;  // 0: the kubelet API is served only through nodes/proxy
  api::Quantity cpu = api::Quantity::of(1);
  api::Quantity memory = api::Quantity::bytes(1 << 30);
  api::Quantity ephemeral_storage = api::Quantity::bytes(0);
  int64_t pods = 110;
  // Reserved for the system. Allocatable resources are the capacity minus these.
  api::Quantity reserved_cpu, reserved_memory, reserved_storage;
  uint32_t user = 0;  // for containers that name no user
  std::string machine_id, system_uuid, boot_id, kernel_version, os_image;
  std::string architecture = "amd64";                       // as named by Go
  std::vector<std::pair<std::string, std::string>> labels;  // in addition to the well-known labels
  struct Taint {
    std::string key, value, effect;
  };
  std::vector<Taint> taints;  // of a new Node object; afterwards, they belong to administrators
  std::string provider_id;    // is set if the Node object has none
};
// Measures this machine, from /proc, /etc/os-release and uname. Reads files, so call it only once.
NodeFacts measure_node(const std::string& disk_path);

class NodeShutdown;
class PolicyGate;
class StaticPods;
struct Machine;
struct AgentMetrics;

struct AgentSetup {
  NodeName node;  // name of the Node object
  // For a simulated node: the name of the node whose process simulates it. Both die together.
  NodeName hosted_by;
  std::shared_ptr<WritePermits> write_permits;  // null: only the limit for each node applies
  const objects::LocalReplica* replica = nullptr;
  replica::CatchUp catch_up;
  node::NodeWriter writer;
  node::TokenSource tokens;  // for the volumes of pods. Empty: such volumes cannot be created.
  std::shared_ptr<plugins::PodRequests> drivers;  // null: this node runs no CSI or DRA drivers
  runtime::Runtime runtime;
  std::shared_ptr<runtime::ImageSource> image_source;  // for the runtime; may be null
  bool simulated = false;                 // the runtime only pretends to run containers
  std::shared_ptr<HostPorts> host_ports;  // null: the runtime forwards them, or nobody does
  std::vector<uint16_t> own_ports;        // TCP ports of shoald, which no pod gets as a hostPort
  EventRecorder record_event;
  // Returns the Fault that has killed a container of a pod at this time, or an empty text.
  std::function<std::string(const Uid& pod, const std::string& container, WallTime ended)>
      find_killing_fault;
  std::shared_ptr<AgentMetrics> metrics;  // null without a metrics registry
  BlockingPool* pool = nullptr;           // runs the following executors; null for simulated nodes
  // Runs file operations for volumes. The group is the pod's namespace, if that is known, and the
  // key is its uid. Null: no volumes are written, and mounts have no source (simulated runtime).
  std::shared_ptr<GroupedExecutor> files;
  // Applies fsGroup to persistent volumes, which can take minutes. Required with `files`.
  std::shared_ptr<GroupedExecutor> changing_groups;
  // Null for simulated nodes, which are never under pressure. A real node also needs the next two
  // executors: counting files can take minutes, and must delay neither volumes nor measurements.
  std::shared_ptr<const Machine> machine;
  std::shared_ptr<Executor> measuring, counting_files;
  // Runs the calls that a volume can block for ever. It has a thread for each key or group that
  // waits, so a dead server holds only the places of its own pods. Required with `machine`.
  std::shared_ptr<BlockingPool> volume_pool;
  std::shared_ptr<GroupedExecutor> volume_calls;  // in volume_pool
  std::shared_ptr<NodeShutdown> shutdown;         // required with `machine`
  std::shared_ptr<Executor> generating_keys;      // for certificates of pods; null: they get none
  std::shared_ptr<StaticPods> static_pods;        // null for simulated nodes

  NodeFacts facts;
  // An absolute path; volumes and logs are in <pods_dir>/<uid>/{volumes,logs}.
  std::string pods_dir;
  std::string cgroup_parent;  // "/shoal/kubepods"; empty: no cgroups
  // Whether processes of this lease-bound pod may start. `unavailable` means that it has no lease
  // now; other errors are for the user. Any thread. Null: there are no processes to fence.
  std::function<Status(const Uid&)> check_lease;
  // The IPv4 range for addresses of pods. With root, this is the node's --pod-cidr, which is also
  // written to Node.spec.podCIDR. Without root, it is 127.N.0.0/16, where N is the number of the
  // node; each pod has its own address on which its programs can listen. If empty, pods use the
  // node's address.
  std::string pod_cidr;
  bool publish_pod_cidr = true;             // false for loopback ranges
  std::string volumes_dir;                  // contains the folders of local-path volumes
  bool routes_services = false;             // pods of this node can reach cluster IPs
  std::shared_ptr<PolicyGate> policy_gate;  // null: this node enforces no NetworkPolicies
  std::string cluster_dns;  // the name server of pods; empty: they use node_resolver
  runtime::Resolver node_resolver;

  objects::View view() const { return replica->view(); }
  // A process may simulate thousands of nodes, whose pods would flood the log.
  bool logs_pods() const { return hosted_by.empty(); }
};

}  // namespace shoal::agent
