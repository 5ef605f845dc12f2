#pragma once
// Explains the results of tests with real packets. Pure.

#include "node/network/rules/addresses.hpp"
#include "node/operations/doctor/rules/finding.hpp"

namespace shoal::doctor {

// The connections of a node's probe that keep failing.
struct ProbeFailures {
  struct Peer {
    std::string name;
    bool behind_router = false;
  };
  bool name_server = false;
  bool forwarding = false;    // to itself, through the node
  std::vector<Peer> peers;    // to their probes
  bool encrypted = false;     // these go through WireGuard
  bool lacks_tunnel = false;  // it encrypts, but its WireGuard device is missing
};
Findings explain(const ProbeFailures& failures, const network::LocalNode& node);

// The result of testing the path to a machine that is or will be a node.
struct PeerTest {
  uint32_t ip = 0;
  bool has_route = true, behind_router = false;
  std::vector<uint16_t> blocked_ports = {};          // that nodes need
  std::vector<uint16_t> blocked_ingress_ports = {};  // that only clients need
  uint32_t mtu = 0;                                  // 0: not below that of the interface
  bool is_absent = false;  // it is in a network of this machine, but does not answer ARP requests
};
Findings explain(const PeerTest& peer, bool has_tunnel);

}  // namespace shoal::doctor
