#pragma once
// One measurement of a node and its pods, and the formats in which a kubelet reports it. Values
// that shoal does not measure are omitted. Pure.

#include "node/agent/kubelet/cgroup_counters.hpp"
#include "node/agent/resources/eviction/victims.hpp"
#include "node/runtime/runtime.hpp"

namespace shoal::kubelet {

struct Usage {
  int64_t started_s = 0;     // Unix time
  int64_t cpu_ns = 0;        // since the start
  int64_t nano_cores = 0;    // see set_rates()
  int64_t memory_bytes = 0;  // the working set
};

struct ContainerStats : Usage {
  std::string image, id;
  int64_t layer_bytes = 0, layer_inodes = 0;
};

struct InterfaceStats {
  std::string name;
  int64_t received_bytes = 0, receive_errors = 0, sent_bytes = 0, send_errors = 0;
  int64_t received_packets = 0, receive_drops = 0, sent_packets = 0, send_drops = 0;
};
using NetworkStats = std::vector<InterfaceStats>;
// Reads the format of /proc/net/dev. Omits the loopback and the node's ends of the links to pods.
NetworkStats parse_network_counters(const std::string& text);

struct VolumeStats {
  std::string name, claim;  // `claim` is empty if the volume has none
  WallTime time{};
  agent::VolumeUsage usage;
};
using VolumesOfPods = std::map<Uid, std::vector<VolumeStats>>;

struct PodStats {
  std::string namespace_, name;
  int64_t started_s = 0;
  std::map<std::string, ContainerStats> containers;  // those that run, by name
  bool host_network = false;
};

struct NodeStats {
  std::string name;
  WallTime time{};
  MonoTime read{};
  int64_t cores = 0, memory_capacity_bytes = 0;
  std::optional<Usage> machine;  // if not set, the sum of the pods is reported
  agent::Levels levels;
  std::map<Uid, PodStats> pods;
  NetworkStats network;
  std::map<Uid, NetworkStats> pod_networks;
  std::map<Uid, std::vector<CgroupCounters>> cgroups;  // of containers; disks by their paths
  VolumesOfPods volumes;
  bool incomplete = false;  // the runtime has not answered for some pod

  // Adds the containers that run according to both the runtime and the status of the pod.
  void add(const core::Pod& pod, const std::vector<runtime::ContainerStats>& measured);
  // Computes the average CPU usage since `earlier`. For a container that has started after that,
  // the average begins at its start.
  void set_rates(const NodeStats& earlier);
};

Usage usage_of(const PodStats& pod);
Usage usage_of(const NodeStats& node);

std::string print_summary(const NodeStats& node);           // /stats/summary
std::string print_resource_metrics(const NodeStats& node);  // /metrics/resource
std::string print_cadvisor_metrics(const NodeStats& node);  // /metrics/cadvisor
// Prints the series of /metrics that describe the node's pods. They are not in the registry.
std::string print_pod_metrics(const std::string& node, const std::vector<const core::Pod*>& pods,
                              const VolumesOfPods& volumes);

struct ProbeCount {
  const core::Pod* pod = nullptr;
  std::string container, type;
  bool success = false;
  uint64_t count = 0;
};
std::string print_probe_metrics(const std::vector<ProbeCount>& probes);  // /metrics/probes

}  // namespace shoal::kubelet
