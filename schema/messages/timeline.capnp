@0xe1d083528959227b;
# The actor that serves the write journal of a node and builds timelines.

using Mail = import "mail.capnp";
using Call = import "call.capnp";
using Journal = import "journal.capnp";
$Mail.folder("node/api/inspection");
$Mail.namespace("api");

struct TimelineMail $Mail.mailbox {
  union {
    read @0 :Journal.Read;  # Another node asks for the records of this one.
    buildTimeline @1 :BuildTimeline;  # A client asks for a Timeline.
  }
}

struct BuildTimeline {
  call @0 :Call.Call;  # The request, with its authenticated user.
  reply @1 :Mail.Reply(Text);  # The Timeline as JSON, after the other nodes have answered.
}
