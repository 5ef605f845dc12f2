@0x9dff50df08c63581;
# The header of a frame between nodes. The payload follows it, as a message of its own: a PeerMail
# (peers.capnp), an AdminMail (admin.capnp), the answer to one of them, or a Status.

using Mail = import "mail.capnp";
$Mail.folder("actors/net/link");
$Mail.namespace("link");
$Mail.includes(["schema/base/frame.hpp"]);

struct FrameHeader {
  kind @0 :FrameKind;  # Whether the payload is a message, a request, an answer or a Status.
  trace @1 :UInt64;  # The request that has caused this message.
  cause @2 :UInt64;  # The id of the sender's message that has caused this one. 0: none.
  epoch @3 :UInt64;  # The sender's epoch, if the receiver checks one.
  correlation @4 :UInt64;  # Relates an answer to its request. 0: no answer is expected.
  sender @5 :Text $Mail.max(512);  # The path of the sender within its node. May be empty.
  target @6 :Text $Mail.max(512);
  # The path of the receiver within its node. It determines the type of the payload.
}

enum FrameKind $Mail.cpp("FrameKind") {
  message @0;
  request @1;
  response @2;
  failure @3;
}
