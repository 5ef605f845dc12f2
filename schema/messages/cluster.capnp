@0xc8b1d5e27fa34960;
# Replicated state of the cluster itself, and messages between nodes other than Raft's. Nodes of
# different versions exchange these messages: add fields only at the end and never renumber them.

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("shoal::cluster::wire");

struct Member {
  # The body of the object shoal.dev/members/NAME.
  name @0 :Text;
  id @1 :UInt64;
  # Raft's member id: 64 random bits, created together with the node's log.
  pin @2 :Data;
  # SHA-256 of the node's public key, 32 bytes.
  host @3 :Text;
  port @4 :UInt16;
  # The address on which it listens for other nodes.
  api @5 :Text;
  # The address of its API server, host:port.
  zone @6 :Text;
  podCidr @7 :Text;
  generation @8 :UInt64;
  # How often the node lost its log and joined again with a new id.
  dead @9 :Bool;
  # The node was declared dead and has not returned.
  witness @10 :Bool;
  # The node votes and stores the log, but has no state and never leads.
  lowestLevel @11 :UInt32;
  highestLevel @12 :UInt32;
  # The feature levels that its program knows. 0: the program is older than feature levels.
  edge @13 :Bool;
  # The node has no replica and is not part of the Raft group.
  edgeOnly @14 :Bool;
  # The node has run with --edge or has joined with an edge token, so it never gets a replica.
  roleChanges @15 :UInt64;
  # How often the leader has changed `edge`.
  stalled @16 :Bool;
  # The leader has found that the node does not apply the log, so it gets no duties.
}

struct Members {
  all @0 :List(Member);
  revision @1 :UInt64;
  # The revision of the state that this list was read from. Receivers ignore a list that is older
  # than what they know.
  featureLevel @2 :UInt32;
  # The feature level of that state. 0: unknown.
}

struct StoredToken {
  # The body of the object shoal.dev/jointokens/ID.
  hash @0 :Text;
  # SHA-256 of the secret, in hexadecimal.
  expiresNs @1 :Int64;
  # Unix time in nanoseconds.
  role @2 :Text;
  # What a machine may become with this token: "node", "edge" or "witness".
  issuer @3 :Text;
  # The hash of the join key at the time of creation. The token ends when that key changes.
}

struct Introduction {
  # A member proves to a new node that it belongs to the cluster of the node's token.
  joinKey @0 :Data;
  # The public join key (DER). The token contains its hash.
  pin @1 :Data;
  # The pin of the member's own key.
  signature @2 :Data;
  # Of the cluster's id and `pin`, made with the join key.
  others @3 :List(Address);
  # Instead of the fields above, from a witness, which has no join key: members that have it.
  struct Address {
    host @0 :Text;
    port @1 :UInt16;
  }
}

struct JoinRequest {
  token @0 :Text;
  # Format: ID.SECRET
  member @1 :Member;
  # Without `generation` and `dead`. `podCidr` is the requested range or empty.
  life @2 :UInt64;
  # With `asksMembership`: the cluster epoch of the sender's state, or 0 if it has no state.
  wantsIntroduction @3 :Bool;
  # The sender does not trust the receiver yet. `token` has no secret; the answer is an Introduction.
  asksMembership @4 :Bool;
  # The sender does not want to join. It asks whether it is still a member.
}

struct JoinAnswer {
  # Sent over a TLS connection on which both sides have proved their keys.
  cluster @0 :Text;
  caCertificate @1 :Text;
  caKey @2 :Text;
  serviceAccountKey @3 :Text;
  dataKey @4 :Data;
  members @5 :List(Member);
  rotatedKeys @6 :Data;  # KeySet (keys.capnp); empty until the first rotation
}

struct Chunk {
  # One part of a snapshot. Parts are sent in order.
  meta @0 :Data;
  # SnapshotMeta (raft.capnp) of the whole snapshot.
  number @1 :UInt64;
  last @2 :Bool;
  bytes @3 :Data;
}

struct FeedAsk {
  # The leader asks another member to send its state to `receiver`. It repeats the request until the
  # state has arrived.
  receiver @0 :UInt64;
  # A member id.
  atLeast @1 :UInt64;
  # The lowest acceptable index of the state. With a lower one, the leader's log would not continue
  # the state.
  seen @2 :UInt64;
  # The number of accepted parts that the leader knows of. The answer is sent when there are more.
  # 0: start.
}

struct FeedUpdate {
  taken @0 :UInt64;
  done @1 :Bool;
  meta @2 :Data;
  # SnapshotMeta (raft.capnp) of the snapshot that is being sent.
}

struct ChangesRequest {
  # An edge node tells a replica what it knows. The replica answers when it knows more.
  applied @0 :UInt64;
  # 0: the edge node has no state.
  leader @1 :UInt64;
  term @2 :UInt64;
}

struct ChangesAnswer {
  leader @0 :UInt64;
  # 0: the replica knows no leader.
  term @1 :UInt64;
  needsSnapshot @2 :Bool;
  # The log of the replica does not continue the state of the edge node.
  log @3 :Data;
  # A Message (raft.capnp). `entries` are the next applied entries; `snapshot` has the membership.
}

struct ReadIndexAnswer {
  index @0 :UInt64;
}

struct Relayed {
  # A request that a replica passes from one edge node to another.
  to @0 :Text;
  type @1 :UInt32;
  # A PeerFrame.
  bulk @2 :Bool;
  payload @3 :Data;
}

struct SnapshotAsk {
  # A program on this node reads the node's current state.
  export @0 :UInt64;
  # 0: start a new export.
  number @1 :UInt64;
  # The number of the part. Parts are read in order, from 0.
}

struct SnapshotPart {
  export @0 :UInt64;
  applied @1 :UInt64;
  term @2 :UInt64;
  # The applied index and term of the whole state.
  bytes @3 :Data;
  # Empty: there are no more parts.
  secrets @4 :Data;
  # Only with the empty part: the keys of the cluster, as a JoinAnswer without members.
}

struct Observation {
  # Whether the sender can reach `peer`. It is sent to all other members when it changes.
  peer @0 :Text;
  sight @1 :Sight;
  enum Sight {
    alive @0;
    refused @1;
    # The control connection was closed, and no process listens on the port.
    silent @2;
    # Nothing was received for longer than the measured latency explains, or there is no connection.
  }
}

struct DiskReport {
  # The free space on a member's disk. Sent to all other members.
  state @0 :UInt8;
  # 0: enough space; 1: below the soft limit; 2: below the critical limit.
  free @1 :UInt64;
  size @2 :UInt64;
  needed @3 :UInt64;
  # The soft limit, in bytes.
}

struct NodeStatus {
  member @0 :UInt64;
  role @1 :Text;
  term @2 :UInt64;
  applied @3 :UInt64;
  heldAt @4 :UInt64;
  # The entry that this replica does not apply, because it crashes the process. 0: none.
  notified @5 :UInt64;
  # The last entry that the node has applied, saved and told its actors about.
  unheard @6 :List(Observation);
  # The members that the node does not hear.
}

struct StateHashes {
  # Hashes of the sender's state after certain log entries.
  all @0 :List(StateHash);
  form @1 :UInt32;
  # The version of the hash calculation. Hashes of different versions cannot be compared.
  struct StateHash {
    index @0 :UInt64;
    hash @1 :UInt64;
  }
}

struct SkipAsk {
  # A program on this node asks the cluster to skip this log entry.
  index @0 :UInt64;
}

struct Outcome {
  # The outcome of a transaction that a program on this node proposed.
  refusal @0 :UInt8;
  # store::Refusal; 0: committed.
  part @1 :UInt32;
  have @2 :UInt64;
  first @3 :UInt64;
  last @4 :UInt64;
}

struct ActorList {
  all @0 :List(Actor);
  struct Actor {
    path @0 :Text;
    kind @1 :Text;
    state @2 :Text;
    restarts @3 :UInt64;
    generation @4 :UInt64;
    mailboxDepth @5 :UInt64;
    oldestMessageNs @6 :Int64;
    startedNs @7 :Int64;
    handled @8 :UInt64;
    quarantined @9 :UInt64;
    lastCrash @10 :Text;
    handling @11 :Text;
  }
}
