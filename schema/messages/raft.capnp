@0xf6a35072df72591a;
# The values of Raft: messages between the members of a group, the metadata of a snapshot, changes of
# the membership, and the status. Members of different versions exchange Message and store
# SnapshotMeta: add fields only at the end and never renumber them.

using Mail = import "mail.capnp";
$Mail.folder("storage/raft/codec");
$Mail.namespace("raft");
$Mail.includes(["storage/raft/codec.hpp", "storage/raft/raft.hpp"]);

struct Message $Mail.cpp("raft::Message") {
  # MessageType in storage/raft/types.hpp says which fields each type uses.
  type @0 :MessageType;  # The kind of message.
  from @1 :UInt64;  # The member id of the sender.
  to @2 :UInt64;  # The member id of the receiver.
  term @3 :UInt64;  # The sender's term.
  index @4 :UInt64;  # The index of an entry, usually the one before `entries`.
  logTerm @5 :UInt64;  # The term of that entry.
  commit @6 :UInt64;  # The index up to which the receiver may commit.
  hint @7 :UInt64;  # After a rejected append: an index up to which the logs may agree.
  context @8 :UInt64;  # The read round of a heartbeat, or the id of a read.
  reject @9 :Bool;  # The request was refused.
  force @10 :Bool;  # The leader itself has requested this election.
  entries @11 :List(Entry) $Mail.max(65536);  # Consecutive entries of the log.
  snapshot @12 :SnapshotMeta;  # The snapshot whose chunks were sent before. Usually absent.
}

enum MessageType $Mail.cpp("raft::MessageType") {
  preVote @0;
  preVoteReply @1;
  vote @2;
  voteReply @3;
  append @4;
  appendReply @5;
  heartbeat @6;
  heartbeatReply @7;
  snapshot @8;
  timeoutNow @9;
  readIndex @10;
  readIndexReply @11;
}

struct Entry $Mail.cpp("raft::Entry") {
  term @0 :UInt64;  # The term of the leader that has appended it.
  index @1 :UInt64;  # Its position in the log, from 1.
  kind @2 :EntryKind;  # Whether it is for the state machine or changes the membership.
  data @3 :Data;  # An Entry of log.capnp, or the change.
}

enum EntryKind $Mail.cpp("raft::EntryKind") {
  normal @0;
  confChange @1;
}

struct Membership $Mail.cpp("raft::Membership") $Mail.check("raft::check_order") {
  # Lists of member ids, sorted and without duplicates.
  voters @0 :List(UInt64) $Mail.max(1024);  # The members that vote.
  votersOutgoing @1 :List(UInt64) $Mail.max(1024);  # The former voters, during a joint membership.
  learners @2 :List(UInt64) $Mail.max(1024);  # The members that get the log but do not vote.
  learnersNext @3 :List(UInt64) $Mail.max(1024);  # Outgoing voters that will be learners.
  witnesses @4 :List(UInt64) $Mail.max(1024);  # Voters that store only the log and never lead.
  autoLeave @5 :Bool;  # The leader ends the joint membership by itself.
}

struct SnapshotMeta $Mail.cpp("raft::SnapshotMeta") {
  index @0 :UInt64;  # The last entry that the snapshot contains.
  term @1 :UInt64;  # The term of that entry.
  membership @2 :Membership;  # The membership at that entry.
  membershipIndex @3 :UInt64;  # The entry that introduced this membership.
}

struct ConfChange $Mail.cpp("raft::ConfChange") {
  transition @0 :Transition;  # Whether and how the change passes through a joint membership.
  changes @1 :List(MemberChange);  # An empty list ends the joint membership.
  context @2 :Data;  # Raft passes it on without reading it.
}

enum Transition $Mail.cpp("raft::Transition") {
  automatic @0;
  jointImplicit @1;
  jointExplicit @2;
}

struct MemberChange $Mail.cpp("raft::MemberChange") {
  kind @0 :ChangeKind;  # The change of the member's role.
  id @1 :UInt64;  # The member.
}

enum ChangeKind $Mail.cpp("raft::ChangeKind") {
  addVoter @0;
  addLearner @1;
  remove @2;
  addWitness @3;
}

struct RaftStatus $Mail.cpp("raft::RaftStatus") {
  id @0 :UInt64;  # This member.
  leader @1 :UInt64;  # The leader that it knows. 0: none.
  role @2 :Role;  # Its role in the current term.
  term @3 :UInt64;  # The current term.
  vote @4 :UInt64;  # The member that it has voted for in this term. 0: none.
  first @5 :UInt64;  # The first index of its log.
  last @6 :UInt64;  # The last index of its log.
  stable @7 :UInt64;  # The last index that is on its disk.
  committed @8 :UInt64;  # The last index that it knows to be committed.
  applied @9 :UInt64;  # The last index that it has applied.
  membership @10 :Membership;  # The newest membership in its log.
  membershipIndex @11 :UInt64;  # The entry that introduced this membership.
  transferee @12 :UInt64;  # The member to which it transfers the leadership. 0: none.
  heldAt @13 :UInt64;  # Entries from this index on are not applied. 0: all are.
  stalled @14 :Bool;  # The disk or the state machine makes no progress.
  stateMissing @15 :Bool;  # The state was lost, and the member waits for a snapshot.
  uncommittedBytes @16 :UInt64;  # The size of a leader's entries that are not committed.
  refused @17 :List(UInt64);  # The members whose nodes refuse connections.
  peers @18 :List(PeerStatus);  # A leader's view of the other members.
}

enum Role $Mail.cpp("raft::Role") {
  follower @0;
  preCandidate @1;
  candidate @2;
  leader @3;
}

struct PeerStatus $Mail.cpp("raft::PeerStatus") {
  id @0 :UInt64;  # The member.
  state @1 :ReplicaState;  # How the leader sends to it.
  match @2 :UInt64;  # The last index that it has acknowledged.
  next @3 :UInt64;  # The next index to send.
  pendingSnapshot @4 :UInt64;  # The index of the snapshot that it is receiving. 0: none.
  inflight @5 :UInt64;  # The appends that it has not acknowledged.
  recentlyActive @6 :Bool;  # It has answered within the election timeout.
  paused @7 :Bool;  # The leader sends it no entries at the moment.
}

enum ReplicaState $Mail.cpp("raft::ReplicaState") {
  probe @0;
  replicate @1;
  snapshot @2;
}
