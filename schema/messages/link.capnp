@0xd7e2c5a19b3f4e60;
# The handshake of two nodes. Only frames follow after it. A Hello is decoded before its sender is
# authenticated, so each of its fields has a limit. Every version must be able to read `protocol`
# and a Refusal: add fields only at the end and never renumber them.

using Mail = import "mail.capnp";
$Mail.folder("actors/net/link");
$Mail.namespace("link");
$Mail.includes(["actors/net/link/hello.hpp"]);

struct Hello $Mail.cpp("link::Hello") {
  # The first message of the side that has connected, sent over TLS. The sender is identified by its
  # key, not by this message.
  protocol @0 :UInt16;
  # The protocol version. It is increased when older nodes would misread the new frames.
  cluster @1 :Text $Mail.max(253);
  # The cluster id. Nodes of different clusters refuse each other, even if they know each other's
  # keys.
  name @2 :Text $Mail.max(253);  # The name of the sender's node.
  purpose @3 :Purpose;  # The use of this connection.
  token @4 :Data $Mail.max(4096) $Mail.secret;  # Only for `join`: the encoded JoinRequest.
}

enum Purpose $Mail.cpp("link::Purpose") {
  control @0;
  bulk @1;
  join @2;
  client @3;  # A program on this node that has the node's key.
}

struct Answer $Mail.cpp("link::Answer") {
  # The response to Hello.
  union {
    welcome @0 :Void;  # Frames may follow.
    refused @1 :Refusal;  # The receiver closes the connection.
    joined @2 :Data $Mail.secret;  # The answer to a join request (JoinAnswer).
  }
}

struct Refusal $Mail.cpp("link::Refusal") {
  reason @0 :RefusalReason;  # The cause, for programs.
  text @1 :Text;  # The cause, for people.
}

enum RefusalReason $Mail.cpp("link::RefusalReason") {
  version @0;
  cluster @1;
  key @2;  # The key is unknown or belongs to a node with another name.
  busy @3;
  token @4;
  malformed @5;
  ended @6;  # The sender belongs to a cluster epoch that has ended.
}
