@0xe1f4b7a2c95d3806;
# Messages between the members of a Raft group, and the metadata of a snapshot.
# storage/raft/types.hpp explains the meaning of the fields. Members of different versions exchange
# these messages: add fields only at the end and never renumber them.

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("shoal::raft::wire");

enum MessageType {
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

enum EntryKind {
  normal @0;
  confChange @1;
}

struct Entry {
  term @0 :UInt64;
  index @1 :UInt64;
  kind @2 :EntryKind;
  data @3 :Data;
}

struct Membership {
  # Lists of member ids, sorted and without duplicates.
  voters @0 :List(UInt64);
  votersOutgoing @1 :List(UInt64);
  learners @2 :List(UInt64);
  learnersNext @3 :List(UInt64);
  witnesses @4 :List(UInt64);
  autoLeave @5 :Bool;
}

struct SnapshotMeta {
  index @0 :UInt64;
  term @1 :UInt64;
  membership @2 :Membership;
  membershipIndex @3 :UInt64;
}

struct Message {
  type @0 :MessageType;
  from @1 :UInt64;
  to @2 :UInt64;
  term @3 :UInt64;
  index @4 :UInt64;
  logTerm @5 :UInt64;
  commit @6 :UInt64;
  hint @7 :UInt64;
  context @8 :UInt64;
  reject @9 :Bool;
  force @10 :Bool;
  entries @11 :List(Entry);
  snapshot @12 :SnapshotMeta;
}
