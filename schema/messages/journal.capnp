@0x9a9f5e43b222f530;
# The writes that a node remembers, with their causes. Nodes exchange these structs: add fields only
# at the end. They never contain the content of an object.

using Mail = import "mail.capnp";
$Mail.folder("storage/journal");
$Mail.namespace("journal");
$Mail.includes(["storage/journal/cause.hpp"]);

struct Record {
  # A committed write of one object.
  key @0 :Text;  # The key of the object in the store.
  uid @1 :Text;  # Its uid.
  owners @2 :List(Text);  # The uids of its owners.
  verb @3 :Verb;  # What the write did to it.
  revision @4 :Mail.Revision;  # The revision of the write.
  previous @5 :Mail.Revision;  # The version that it has replaced. 0: none, or not known.
  trigger @6 :Trigger;  # Why the writer acted.
  cause @7 :Mail.Revision;  # The first change that woke the writer. 0: none.
  laterCause @8 :Mail.Revision;  # The last one, if there were several.
  actor @9 :Text;  # The path of the writer.
  user @10 :Text;  # The user of a request. Empty for other triggers.
  trace @11 :UInt64;  # The id of that request.
  reason @12 :Text;  # The writer's explanation.
  proposed @13 :Mail.WallTime;  # When the writer proposed the transaction.
  took @14 :Mail.Duration;  # The time until its node had applied it.
}

enum Verb {
  create @0;
  update @1;
  remove @2;
}

enum Trigger $Mail.cpp("journal::Trigger") {
  unknown @0;
  request @1;
  change @2;
  timer @3;
  retry @4;
  scan @5;
  version @6;
  progress @7;
  observation @8;
}

struct Page {
  records @0 :List(Record);  # In no particular order.
  started @1 :Mail.WallTime;  # When the process began to record. Zero: the node never writes.
  forgotten @2 :Mail.Revision;  # Records up to this revision may have been dropped. 0: none.
}

struct Read {
  namespace @0 :Text $Mail.max(253);
  # Asks for the records of this namespace and of cluster-scoped objects. Empty: for all records.
  reply @1 :Mail.Reply(Page);  # Needs no leader and no other node.
}
