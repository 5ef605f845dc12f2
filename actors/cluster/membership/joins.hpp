#pragma once
// Handles requests of new nodes to join. Every replica can do this. Thread safe.
// For this folder only.

#include "actors/cluster/context/cluster_context.hpp"

namespace shoal::cluster {

using JoinDone = std::function<void(Result<Bytes>)>;

// Handles a join: checks the token, assigns a range of pod addresses, and writes the new member's
// record. When that is committed, a new replica gets the cluster's secrets. A witness or a worker
// only answers with the members that can handle a join.
void serve_join(const ClusterContextPtr& cluster, const JoinHello& hello, JoinDone done);

// Writes this node's own record if it is missing or if its address or program has changed. Returns
// true if nothing has to be written or if another node must do it.
bool register_self(const ClusterContextPtr& cluster);

// Updates the record of a witness with the version of its program. Witnesses have no proposer to do
// this themselves.
void note_program(const ClusterContextPtr& cluster, const NodeName& from, const Member& reported);

}  // namespace shoal::cluster
