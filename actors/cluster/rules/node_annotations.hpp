#pragma once
// The annotations with which a Node describes its machine to the other nodes. Workers get no other
// annotations of other Nodes.

namespace shoal::cluster {

// The networks to which the machine's network cards are attached, separated by commas.
inline constexpr const char* networks_annotation = "shoal.dev/networks";
// The address of the probe with which other nodes test the network, if the node has one.
inline constexpr const char* probe_annotation = "shoal.dev/probe-address";

}  // namespace shoal::cluster
