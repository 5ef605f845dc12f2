@0x8f1c0bc4a221224e;
# Reads the messages of actors for `shoal trace`. Nodes exchange these structs: add fields only at
# the end.

using Mail = import "mail.capnp";
$Mail.folder("actors/runtime/tap");
$Mail.namespace("tap");

struct Poll {
  # Begins a trace or keeps it alive, and fetches its next messages.
  session @0 :Text $Mail.max(64);  # Chosen by the client.
  user @1 :Text $Mail.max(1024);  # The authorized user. Nobody else can read the session.
  path @2 :Text $Mail.max(2048);  # The actor.
  recursive @3 :Bool;  # Also trace all actors below it.
  types @4 :List(Text) $Mail.max(32);  # Trace only messages of these types. Empty: all.
  rate @5 :UInt32;  # The most messages to keep in a second.
  after @6 :UInt64;  # The sequence number of the last message that the client has got.
  last @7 :Bool;  # End the trace after this answer.
  mustExist @8 :Bool;  # Refuse the poll if there is no such actor now.
}

struct Page {
  began @0 :Bool;  # The poll has begun the trace.
  leftOut @1 :UInt64;  # The number of matching messages that were not kept, since the beginning.
  messages @2 :List(Message);  # Oldest first.
}

struct Message {
  sequence @0 :UInt64;  # The position in the trace, from 1.
  time @1 :Mail.WallTime;  # When its handler began.
  actor @2 :Text;  # The path of the receiver.
  generation @3 :UInt64;  # The incarnation of the receiver.
  type @4 :Text;  # The type of the message, or the name of a job.
  waited @5 :Mail.Duration;  # The time that it spent in the mailbox.
  trace @6 :UInt64;  # The id of the request that led to it. 0: none.
  content @7 :Text;  # The result of mail::render.
  sender @8 :Text;  # The path of the sender. Empty: a thread of the network, or an ended actor.
}
