#pragma once
// The messages between nodes (schema/messages/peers.capnp), and how they travel. Pure.

#include "actors/cluster/rules/peers.capnp.hpp"

namespace shoal::cluster {

inline constexpr std::string_view peers_target = "cluster";  // the Frame::target of a PeerMail

// The connection for a message and for its answer.
LinkClass lane_of(const PeerMail& message);
// Whether the answer may take long. Such a request must not hold up the flow control of its link.
bool waits_long(const PeerMail& message);

// Divides transactions into messages of at most submit_bytes_max. A single larger transaction gets
// its own message.
inline constexpr size_t submit_bytes_max = 1u << 20;
std::vector<Transactions> split_transactions(std::vector<Bytes> transactions);

}  // namespace shoal::cluster
