@0xaaeceb716d4bdd96;
# The files of a node's ledger of faults (docs/internals/formats.md).

using Mail = import "mail.capnp";
$Mail.folder("actors/chaos/faults");
$Mail.namespace("chaos");

struct SavedFault {
  cluster @0 :Text;  # The id of the cluster. A node of another cluster deletes the file.
  fault @1 :Text;  # The Fault with its status, as JSON.
  id @2 :UInt64;  # Identifies the fault on its node.
  armed @3 :Mail.MonoTime;  # When the node accepted it.
  begins @4 :Mail.MonoTime;  # When the node injects it.
  ends @5 :Mail.MonoTime;  # When the node ends it at the latest.
  begun @6 :Bool;  # The node has started to inject it.
  completed @7 :Bool;  # It happens only once, and has happened.
  memo @8 :Data $Mail.type("std::string");  # What its family needs after a restart.
}

struct SavedStop {
  # The last request to end all faults of the node.
  cluster @0 :Text;  # The id of the cluster.
  at @1 :Mail.WallTime;  # When it arrived.
  user @2 :Text;  # Who sent it.
}
