#include "tools/machines/local/plan.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::local {
namespace {

// The name is part of the names of namespaces and network links.
constexpr size_t name_length_max = 20;
constexpr int first_forward_port = 20000;

bool is_name(const std::string& name) {
  auto plain = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-'; };
  return !name.empty() && name.size() <= name_length_max && name.front() != '-' &&
         name.back() != '-' && std::all_of(name.begin(), name.end(), plain);
}

NodePlan plan_node(const ClusterPlan& cluster, int number) {
  NodePlan node;
  node.number = number;
  node.name = fmt::format("n{}", number);
  node.folder = cluster.folder + "/nodes/" + node.name;
  node.forward_port = static_cast<uint16_t>(cluster.forward_port + number);
  if (cluster.as_root) {
    node.address = fmt::format("10.77.{}.{}", cluster.index, 10 + number);
    node.pod_cidr = fmt::format("10.244.{}.0/24", number);
    node.network_namespace = fmt::format("shoal-{}-{}", cluster.name, node.name);
    node.cgroup = fmt::format("shoal/{}/{}", cluster.name, node.name);
    node.api_port = 6443;
    node.peer_port = 6444;
  } else {
    int block = cluster.index * 10 + number;
    node.address = fmt::format("127.{}.0.1", block);
    node.pod_cidr = fmt::format("127.{}.0.0/16", block);
    // Port 6443 is not used, because a program on the host may listen there on all addresses.
    node.api_port = 16443;
    node.peer_port = 16444;
  }
  return node;
}

}  // namespace

bool is_namespace_address(uint32_t address) {
  const int index = static_cast<int>(address >> 8 & 255);
  const int number = static_cast<int>(address & 255) - 10;
  return address >> 16 == (10u << 8 | 77u) && index >= 1 && index <= clusters_max && number >= 1 &&
         number <= nodes_max;
}

Result<ClusterPlan> plan_cluster(const ClusterOptions& options) {
  if (!is_name(options.name)) {
    return Status(Code::invalid, fmt::format("'{}' cannot name a cluster: up to {} small letters, "
                                             "digits and -",
                                             options.name, name_length_max));
  }
  int most = options.as_root ? nodes_max : nodes_max_without_root;
  if (options.nodes < 1 || options.nodes > most) {
    return Status(Code::invalid,
                  fmt::format("a local cluster has 1 to {} nodes{}, not {}", most,
                              options.as_root ? "" : " without root", options.nodes));
  }
  ClusterPlan plan;
  plan.name = options.name;
  plan.index = options.index;
  plan.as_root = options.as_root;
  plan.folder = options.folder;
  plan.forward_port = static_cast<uint16_t>(first_forward_port + 100 * options.index);
  if (options.as_root) {
    plan.network_namespace = fmt::format("shoal-{}-switch", options.name);
    plan.switch_address = fmt::format("10.77.{}.1/24", options.index);
  }
  for (int number = 1; number <= options.nodes; ++number) {
    plan.nodes.push_back(plan_node(plan, number));
  }
  return plan;
}

}  // namespace shoal::local
