@0x8e0549487ea897c8;
# The actor that watches the servers of aggregated APIs.

using Mail = import "mail.capnp";
using Call = import "call.capnp";
$Mail.folder("actors/api/aggregator");
$Mail.namespace("aggregator");

struct AvailabilityMail $Mail.mailbox {
  union {
    checkServers @0 :Void;  # Check which servers answer, and update their APIServices.
    readPath @1 :ReadPath;  # Read from one of the servers.
  }
}

struct ReadPath {
  caller @0 :Call.Caller;  # The user whom the server authorizes.
  path @1 :Text $Mail.secret;  # A path below /apis/GROUP/VERSION/, with its query.
  reply @2 :Mail.Reply(Text);  # The body of a successful response.
}
