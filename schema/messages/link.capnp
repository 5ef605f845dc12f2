@0xd7e2c5a19b3f4e60;
# The handshake of two nodes (actors/net/link). Only frames follow after it.

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("shoal::wire");

struct Hello {
  # The first message of the side that has connected, sent over TLS. The sender is identified by its
  # key, not by this message.
  protocol @0 :UInt16;
  # The protocol version. It is increased when older nodes would misread the new frames.
  cluster @1 :Text;
  # The cluster id. Nodes of different clusters refuse each other, even if they know each other's
  # keys.
  name @2 :Text;
  purpose :union {
    control @3 :Void;
    bulk @4 :Void;
    join @5 :Data;
    # The token of a node that wants to join.
    client @6 :Void;
    # A program on this node that has proved that it has the node's key. `name` is the node's name.
  }
}

struct Answer {
  # The response to Hello.
  union {
    welcome @0 :Void;
    refused @1 :Refusal;
    joined @2 :Data;
    # The answer to a join request (JoinAnswer).
  }
}

struct Refusal {
  reason @0 :Reason;
  text @1 :Text;
  enum Reason {
    version @0;
    cluster @1;
    key @2;
    # The key is unknown or belongs to a node with another name.
    busy @3;
    token @4;
    malformed @5;
    ended @6;
    # The sender belongs to a cluster epoch that has ended.
  }
}
