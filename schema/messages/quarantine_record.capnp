@0xd7a1c3f29b6e4085;
# The replicated record of an object that has made a component fail (docs/reference/quarantine.md).

using Mail = import "mail.capnp";
$Mail.folder("storage/objects");
$Mail.namespace("objects");

struct QuarantineRecord {
  component @0 :Text;  # The part of shoald that has failed, such as scheduler.
  key @1 :Text;  # The key of the object in the store. For a hold: a prefix, such as /pods/team-a/.
  strikes @2 :List(Strike);  # Since the last release. With two, the object is quarantined.
  quarantines @3 :UInt32;  # How often the object was quarantined, including now.
  fingerprint @4 :Text;  # Of the quarantined spec. Empty until the leader has computed it.
  heldSince @5 :UInt64;  # The revision at which a hold has begun.
}

struct Strike {
  # One failure that was charged to an object.
  node @0 :Text;  # The node on which it happened.
  id @1 :UInt64;  # Identifies the strike among those of its node.
  failure @2 :Text;  # crash, stall, memory or exception.
}
