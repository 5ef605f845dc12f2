#pragma once
// Addresses as the node's network uses them. All numbers are in host byte order. Pure.

#include <compare>
#include <map>
#include <string>
#include <vector>

#include "schema/base/ipv4.hpp"

namespace shoal::network {

struct Address {
  uint32_t ip = 0;
  uint16_t port = 0;
  auto operator<=>(const Address&) const = default;
};

// The facts about this node that rules depend on.
struct LocalNode {
  std::string name;
  std::string zone;  // empty: not known
  uint32_t ip = 0;
  Ipv4Range pod_range;
  uint32_t dns_ip = 0;
  // The TCP ports that shoald listens on. No Service and no hostPort can take them over.
  std::vector<uint16_t> own_ports;
  bool vxlan = false;
  uint16_t peer_port = 0;                   // the one of own_ports that is only for other nodes
  std::map<int32_t, Address> ingress = {};  // where HAProxy serves each listener port
  uint16_t kubelet_port = 0;                // one of own_ports; 0: none
  // It has --encrypt, or knew at its start that the cluster encrypts. See also ClusterRanges.
  bool encrypt = false;
  bool behind_nat = false;  // that of cluster::Member

  // The address by which other nodes know this one.
  uint32_t member_ip() const { return behind_nat ? pod_range.base : ip; }
};

// The indexes of the interfaces through which a node reaches its pods. 0: none.
struct PodRoutes {
  std::map<uint32_t, uint32_t> by_address;  // of pods with a route of their own
  uint32_t bridge = 0;                      // for all others

  uint32_t interface_of(uint32_t ip) const {
    return by_address.contains(ip) ? by_address.at(ip) : bridge;
  }
};

inline constexpr uint16_t dns_port = 53;
inline constexpr uint16_t vxlan_port = 4789;
inline constexpr const char* vxlan_device = "shoal-vxlan";
inline constexpr uint32_t vxlan_header_bytes = 50;
inline constexpr uint16_t tunnel_port = 51820;  // of WireGuard, for UDP
inline constexpr const char* tunnel_device = "shoal-wg";
// The headers have 60 bytes, and WireGuard pads each packet with up to 15 more.
inline constexpr uint32_t tunnel_header_bytes = 80;
inline constexpr const char* probe_device = "shoal-probe";  // see path_rules.hpp

inline bool contains(const Ipv4Range& range, uint32_t ip) {
  return ip - range.base < range.size();
}

// Returns the name that nftables and DNS use for a protocol of the API. The default is TCP.
inline std::string_view protocol_name(std::string_view protocol) {
  return protocol == "UDP" ? "udp" : protocol == "SCTP" ? "sctp" : "tcp";
}

}  // namespace shoal::network
