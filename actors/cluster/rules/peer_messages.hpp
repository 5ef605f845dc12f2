#pragma once
// The messages between nodes (schema/messages/peers.capnp), how they travel, and who may send them.
// Pure.

#include "actors/cluster/rules/member.hpp"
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

// Decides which messages a member may send to other nodes. A link proves only who the sender is.
// The receiver takes the sender's role from its own list of members, never from the message.
//
// - A witness runs on a machine that is trusted less. It may vote, acknowledge entries, and report
//   what it observes. It may not write, read the state, or control other nodes.
// - A worker sends none of these messages. It only answers inspections (worker_answers.hpp), and
//   sends requests to the services for workers (Cluster::serve_workers).
bool role_allows(const Member& sender, const PeerMail& message);

}  // namespace shoal::cluster
