#pragma once
// The messages to the Raft actor, and those that it sends. They are plain values. Replies are
// called on the actor's thread, so they must only pass the result on.

#include <functional>
#include <string>
#include <vector>

#include "schema/actor/reply.hpp"
#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"
#include "storage/raft/raft.hpp"

namespace shoal::replica {

// A message from another member. The connection has authenticated the sender.
struct PeerMessage {
  raft::Message message;
};

// Encoded transactions for the log (storage/log/transaction.hpp). There is no reply: the proposer
// gets the outcomes when its own replica applies the transactions, and sends the same bytes again
// if they do not arrive. A member that is not the leader drops them.
struct Submit {
  std::vector<Bytes> transactions;
};

// Returns the index that a replica must have applied before it answers a read that begins now.
struct ReadIndex {
  Reply<LogIndex> reply;
};

// Answered when the change is in the log. It takes effect then, and GetStatus returns the new
// membership.
struct ChangeMembers {
  raft::ConfChange change;
  Reply<Done> reply;
};

struct TransferLeadership {
  MemberId to;
  Reply<Done> reply;
};

struct GetStatus {
  Reply<raft::RaftStatus> reply;
};

// The control connection to a member was closed, and an immediate reconnect was refused.
struct PeerRefused {
  MemberId peer;
};
// The control connection to a member is up, for the first time or again.
struct PeerReached {
  MemberId peer;
};
// Messages to a member may have been lost.
struct PeerUnreachable {
  MemberId peer;
};

// The result of sending a snapshot's parts to a member. `delivered` means that Raft's own message
// was sent after them.
struct SnapshotReport {
  MemberId peer;
  bool delivered = false;
};

// The disk makes no progress or has no free space (true), or works again (false).
struct Stalled {
  bool stalled;
};

// The leader that this member knows. Sent to listeners when it changes; Leadership contains the
// same information.
struct LeaderChanged {
  MemberId leader;  // 0: no leader is known
  Term term;
  bool self = false;
};

}  // namespace shoal::replica
