#pragma once
// Decides which messages a member may send to other nodes. A link proves only who the sender is.
// The receiver takes the sender's role from its own list of members, never from the message. Pure.
//
// - A witness runs on a machine that is trusted less. It may vote, acknowledge entries, and report
//   what it observes. It may not write, read the state, or control other nodes.
// - A worker sends none of these messages. It only answers inspections (worker_answers.hpp), and
//   sends requests to the services for workers (Cluster::serve_workers).

#include "actors/cluster/rules/member.hpp"
#include "actors/cluster/rules/peer_messages.hpp"

namespace shoal::cluster {

bool role_allows(const Member& sender, const PeerMail& message);

}  // namespace shoal::cluster
