#pragma once
// Adds, changes and removes the records of members. Every replica can do this. Thread safe. For
// this folder only.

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

// `leaves`: the member is running and leaves voluntarily. `gone`: the member was declared dead. A
// member that is running must not be removed as `gone`, because it would continue to run pods that
// nobody knows of.
enum class Removal : uint8_t { leaves, gone };

// Removes a member permanently. Deletes its record and the outcomes of its transactions, and
// releases its range of pod addresses. MembersActor then removes the member from the Raft group.
// Returns not_found if there is no such member, and conflict if it is the last one or, with `gone`,
// not declared dead. Removing the only voter also returns conflict, but makes another replica the
// voter, so that a later request succeeds.
void remove_member(ClusterContext& cluster, const NodeName& node, Removal removal,
                   Reply<Done> reply);

inline constexpr std::string_view record_target = "member";  // of a WorkerRecordMail

// Serves a WorkerRecordMail (schema/messages/member.capnp).
void serve_record_request(const ClusterContextPtr& cluster, const Member& from,
                          RemoteMessage request);

// Serves `shoal node promote`. The worker restarts when it sees its new record.
void promote_worker(const ClusterContextPtr& cluster, const NodeName& name, Reply<Done> reply);

}  // namespace shoal::cluster
