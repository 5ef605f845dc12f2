#pragma once
// Decides which peers the WireGuard device of a node has, and how to get there from what it has
// now; see docs/internals/tunnel.md. Keys are public keys in base64. Pure.

#include <set>

#include "actors/cluster/rules/member.hpp"
#include "node/network/rules/addresses.hpp"

namespace shoal::network {

struct TunnelPeer {
  // Where its packets are sent. The address is 0 until a peer behind NAT has sent a packet.
  Address endpoint;
  // The ranges that are sent to this peer. Only it may send from them.
  std::set<std::string> allowed;
  // The Unix time of the last handshake in seconds, or 0. Only the device knows it.
  int64_t handshake_s = 0;
};
using TunnelPeers = std::map<std::string, TunnelPeer>;  // by key

// Returns the peers of the member `self`. No range belongs to two of them.
TunnelPeers wanted_peers(const cluster::Members& members, const NodeName& self);

struct TunnelDevice {
  std::string key;  // empty: it has none yet
  uint16_t port = 0;
  TunnelPeers peers;
};

// Reads the output of `wg show DEVICE dump`. Skips lines that it does not understand.
TunnelDevice parse_wg_dump(std::string_view text);

// The endpoints that a device has learned, by key. They outlive the device in a file, because only
// they lead to the peers behind NAT.
using KnownEndpoints = std::map<std::string, Address>;
std::string print_endpoints(const TunnelPeers& peers);
KnownEndpoints parse_endpoints(std::string_view text);

// Returns the arguments of `wg set DEVICE` that turn `present` into `wanted`; none if they are
// equal. An endpoint that works stays, even if the member's record names another one.
std::vector<std::string> peer_changes(const TunnelPeers& present, const TunnelPeers& wanted,
                                      const KnownEndpoints& known, int64_t now_s);

}  // namespace shoal::network
