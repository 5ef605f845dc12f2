#pragma once
// Explains what a node has found out about the way to nodes at other sites. Pure.

#include "node/operations/doctor/rules/finding.hpp"
#include "schema/base/time.hpp"

namespace shoal::doctor {

struct SiteFacts {
  struct Peer {
    std::string name;
    uint32_t ip = 0;
    bool has_key = false;   // for the tunnel
    uint32_t lost_mtu = 0;  // by how many bytes its path is narrower than this node's card
    // A network of this machine that contains its address, although it does not answer there.
    std::string overlapped = {};
  };
  std::vector<Peer> peers;  // the other nodes that are alive
  bool cluster_encrypts = false;
  bool node_encrypts = false;  // true if the cluster does, or if the node has --encrypt
  std::string card;            // that has the node's address
  uint32_t card_mtu = 0;
  Duration clock_behind{};  // the latest use of the tunnel's key
};

// Returns at most one finding of each kind.
Findings explain(const SiteFacts& facts);

// The fix for a path that drops large packets without an ICMP error.
std::string mtu_fix(const std::string& card, uint32_t mtu);

// The fix for an address that machines at two sites could have.
inline constexpr std::string_view overlap_fix =
    "if the machines are at different sites, move one site to another private range, or let the "
    "machine behind NAT join as a worker, which gets an address of the cluster";

}  // namespace shoal::doctor
