@0xd3a61f7c58e94b27;
# The request with which a worker keeps its member record up to date. It has no proposer, so a
# replica checks the request and writes the record. Add fields only at the end.

using Mail = import "mail.capnp";
using Cluster = import "cluster.capnp";
$Mail.folder("actors/cluster/rules");
$Mail.namespace("cluster");

struct WorkerRecordMail $Mail.mailbox {
  # Addressed to the path "member".
  updateRecord @0 :UpdateRecord;  # Make the sender's record agree with its flags and its program.
}

struct UpdateRecord {
  wanted @0 :Cluster.Member;
  # Only the addresses, the zone, the levels and `simulatedNodes` count.
  reply @1 :Mail.Reply(RecordAnswer);  # Answered when the record is written, or needs no change.
}

struct RecordAnswer {
  issuer @0 :Text;  # The hash of the current public join key.
  refusal @1 :Text;  # Why the record differs from `wanted`. Empty: it does not.
}
