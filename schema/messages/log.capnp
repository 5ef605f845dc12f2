@0xd6a1f3c2b7e94815;
# The format of the log (docs/internals/formats.md). The payload of each Raft entry is one Entry. Ordinals
# must not change; add new ones at the end.

using Mail = import "mail.capnp";
using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("shoal::log::wire");

struct Entry {
  formatLevel @0 :UInt32;
  # The feature level of this message; currently always 1.
  clusterEpoch @1 :UInt64;
  timeNs @2 :Int64;
  # Unix time in nanoseconds, set by the leader. Never lower than that of the previous entry.
  transactions @3 :List(Data);
  # Each element is a Transaction message in the bytes that its proposer encoded. The leader copies
  # them.
}

struct Transaction
    $Mail.coded("log::Transaction") $Mail.includes(["storage/log/transaction.hpp"]) {
  formatLevel @0 :UInt32;
  # The feature level that introduced the newest part of the transaction. It is refused if the
  # cluster's level is lower.
  origin @1 :Text;
  # The proposer: "shard/NAME" or "node/NAME".
  instance @2 :UInt64;
  # The shard's epoch or the start time of the node's process. It increases each time the origin is
  # opened.
  sequence @3 :UInt64;
  # Counted by the origin, from 1.
  user @4 :Text;
  trace @5 :UInt64;
  cause @6 :UInt64;
  preconditions @7 :List(Precondition);
  writes @8 :List(Write);
  records @9 :List(Record);
}

struct Precondition {
  # A condition. If it does not hold when the transaction is applied, the whole transaction is
  # refused.
  subject @0 :Text;
  # An object's key, or the name of a shard, node, counter or claim pool.
  union {
    absent @1 :Void;
    uid @2 :Text;
    revision @3 :UInt64;
    shardEpoch @4 :UInt64;
    nodeEpoch @5 :UInt64;
    namespaceActive @6 :Void;
    counter @7 :Counter;
    claim @8 :Claim;
    placementSequence @9 :UInt64;
    levelAtMost @10 :UInt32;
    # Requires feature level 2.
  }
}

struct Counter {
  delta @0 :Int64;
  limit @1 :Int64;
}

struct Claim {
  value @0 :Text;
  holder @1 :Text;
}

struct IndexKey {
  index @0 :Text;
  value @1 :Text;
}

struct Write {
  key @0 :Text;
  uid @1 :Text;
  flags @2 :UInt32;
  indexes @3 :List(IndexKey);
  touchedNodes @4 :List(Text);
  encoding @5 :UInt8;
  union {
    delete @6 :Void;
    body @7 :Data;
  }
}

struct Record {
  subject @0 :Text;
  # The name of a shard, node, counter or claim pool, or a key prefix.
  union {
    originOpen @1 :UInt64;
    shardEpochRaise @2 :ShardEpochRaise;
    nodeEpochRaise @3 :UInt64;
    counterAdd @4 :Int64;
    counterSet @5 :Int64;
    claim @6 :Claim;
    release @7 :Claim;
    placementSequence @8 :Void;
    compaction @9 :UInt64;
    expiry @10 :Expiry;
    featureLevel @11 :UInt32;
    skip @12 :UInt64;
  }
}

struct ShardEpochRaise {
  epoch @0 :UInt64;
  node @1 :Text;
  # The shard's new host.
}

struct Expiry {
  upTo @0 :UInt64;
  # Deletes objects that were last changed at this revision or earlier.
  limit @1 :UInt32;
}
