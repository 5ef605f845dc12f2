@0xc94be07a51d3f628;
# The feed, with which a replica keeps the state of a worker current (docs/internals/workers.md).
# Nodes of different versions exchange these messages: add fields and messages only at the end.

using Mail = import "mail.capnp";
$Mail.folder("actors/cluster/feed");
$Mail.namespace("feed");

struct UpstreamMail $Mail.mailbox {
  # Addressed to the path "feed" of a replica. The link says which worker asks.
  union {
    poll @0 :Poll;  # Send the next part of my state.
    read @1 :Read;  # Get a read index, and send my state up to that index.
  }
}

struct Poll {
  session @0 :UInt64;  # A random number. The worker chooses a new one to start again.
  received @1 :UInt64;  # The number of parts that it has got in this session. 0: open the session.
  applied @2 :Mail.LogIndex;  # The position of its state. 0: it has none.
  clusterEpoch @3 :UInt64;  # The cluster epoch of its state.
  wanted @4 :Mail.LogIndex;  # The highest read index that it waits for.
  held @5 :List(UInt64) $Mail.max(500000);
  # When it opens a session: the fingerprints of the objects that it has.
  reply @6 :Mail.Reply(Part);
  # Answered when there is something to send. expired: the session has ended; open another one.
}

struct Read {
  reply @0 :Mail.Reply(Mail.LogIndex);  # The index that the worker must have applied.
}

struct Part {
  # A part of a batch. The worker applies all parts together, when it has the last one.
  objects @0 :List(SentObject);  # New and changed objects.
  removed @1 :List(Text);  # The keys of objects that were deleted or have left the worker's set.
  end @2 :BatchEnd $Mail.optional;  # Present in the last part.
  openedAt @3 :Mail.LogIndex;  # The replica's position when it opened the session. 0.1.0 sends 0.
}

struct BatchEnd {
  applied @0 :Mail.LogIndex;  # The last entry in the state from which the batch was computed.
  revision @1 :Mail.Revision;  # The revision of that state.
  clusterEpoch @2 :UInt64;  # Its cluster epoch.
  featureLevel @3 :UInt32;  # Its feature level.
  records @4 :List(SentRecord);  # New and changed records, such as the epochs of the worker's nodes.
  readable @5 :List(Text);  # In the first batch: the prefixes of the resources in the feed.
  outdated @6 :List(UInt64);  # In the first batch: those of `held` that are not valid any more.
  leader @7 :Mail.MemberId;  # The leader that the replica knows. 0: none.
  term @8 :Mail.Term;  # The replica's term.
}

struct SentObject {
  key @0 :Text;  # The key in the store.
  uid @1 :Text;  # The uid of the object.
  revision @2 :Mail.Revision;  # The revision of its last write.
  created @3 :Mail.Revision;  # The revision of its first write.
  flags @4 :UInt32;  # The flags of the store, and flag_reduced.
  node @5 :Text;  # The node of one of the worker's pods.
  encoding @6 :UInt8;  # Of the body (store::Encoding).
  body @7 :Data $Mail.secret;  # A Secret is not encrypted.
}

struct SentRecord {
  key @0 :Text;  # The key of the record (docs/internals/formats.md).
  number @1 :UInt64;  # Its number.
  text @2 :Text;  # Its text.
}
