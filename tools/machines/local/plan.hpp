#pragma once
// ClusterPlan describes a local cluster before it is created: names, addresses, ports and cgroups.
// Pure.
//
// With root, each node has its own network namespace, connected to a bridge in the cluster's switch
// namespace. Without root, each node has an address in 127.0.0.0/8 instead.

#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::local {

constexpr int nodes_max = 64;              // in one cluster, with root
constexpr int nodes_max_without_root = 9;  // addresses are 127.<10 x index + number>.0.1
constexpr int clusters_max = 24;           // at the same time on one machine

struct NodePlan {
  int number = 0;    // from 1
  std::string name;  // n1
  std::string address;
  uint16_t api_port = 0;
  uint16_t peer_port = 0;
  uint16_t forward_port = 0;  // port on 127.0.0.1 of the host that leads to this node's API
  std::string pod_cidr;
  std::string network_namespace;  // empty without root
  std::string cgroup;             // relative to each cgroup hierarchy; empty without root
  std::string folder;             // for its data and logs
};

struct ClusterPlan {
  std::string name;
  int index = 0;  // 1..clusters_max, unique on the machine
  bool as_root = false;
  std::string folder;
  // Port on 127.0.0.1 of the host that leads to the API of any live node.
  uint16_t forward_port = 0;
  std::string network_namespace;  // of the switch; empty without root
  std::string switch_address;     // address of the bridge, with its prefix length
  std::vector<NodePlan> nodes;
};

struct ClusterOptions {
  std::string name;
  int index = 1;
  int nodes = 3;
  bool as_root = false;
  std::string folder;
};

// Returns `invalid` if the name is not a DNS label of at most 20 characters or if the number of
// nodes is out of range.
Result<ClusterPlan> plan_cluster(const ClusterOptions& options);

// Whether a plan for root can give this address (in host byte order) to a node.
bool is_namespace_address(uint32_t address);

}  // namespace shoal::local
