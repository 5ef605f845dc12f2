#pragma once
// Keeps the ranges of pods and Services apart from the networks that machines use. Pure.

#include <span>

#include "node/network/rules/cards.hpp"
#include "node/operations/doctor/rules/finding.hpp"
#include "schema/base/result.hpp"

namespace shoal::doctor {

struct UsedNetwork {
  Ipv4Range range;
  std::string what;  // "the network 10.0.0.0/24 of eth0"
  std::string card = {};
  uint32_t gateway = 0;  // of a route
};

// Omits default routes, and the addresses and routes that belong to pods.
std::vector<UsedNetwork> used_networks(std::span<const network::Card> cards,
                                       std::span<const network::KernelRoute> routes,
                                       std::span<const uint32_t> name_servers);

struct ClusterRange {
  Ipv4Range range;
  bool of_pods = true;   // otherwise, of Services
  uint32_t node_ip = 0;  // of the node that has these pods; 0: they are those of all nodes
};

// Returns an error for each range that hides a network of the machine, or is hidden by it.
Findings check_ranges(std::span<const ClusterRange> ranges, std::span<const UsedNetwork> networks);

struct ChosenRanges {
  Ipv4Range pods;      // for --cluster-cidr
  Ipv4Range services;  // for --service-cluster-ip-range
};

// `networks` are those that any of the machines uses, as `shoal doctor -o json` lists them. Returns
// the default ranges if they are free, and otherwise other private ones. Errors: conflict.
Result<ChosenRanges> choose_ranges(std::span<const Ipv4Range> networks);

}  // namespace shoal::doctor
