#pragma once
// Computes the nftables table `shoal-paths`, which adapts TCP to paths with a small MTU and lets
// the probe reach itself. Pure.

#include "node/network/rules/addresses.hpp"
#include "node/network/rules/table.hpp"

namespace shoal::network {

// The MTUs of the paths to other nodes, by their addresses. 0: that of this node's interface.
using PathMtus = std::map<uint32_t, uint32_t>;

// The probe is a pod without a process; see probe/probe.hpp.
inline constexpr uint16_t probe_port = 9;
// When the probe connects to this address, it reaches itself, as a pod does through its Service.
inline constexpr uint32_t probe_mirror_ip = 169u << 24 | 254u << 16 | 20u << 8 | 254u;

// No pod gets the last address of a range.
inline uint32_t probe_ip_in(const Ipv4Range& pods) {
  return pods.base + static_cast<uint32_t>(pods.size() - 1);
}

Items path_rules(const LocalNode& node, const PathMtus& mtus);

}  // namespace shoal::network
