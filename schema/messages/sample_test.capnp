@0x8daf281f914073dc;
# One field of every kind, for the tests of schema/codec/mail.

using Mail = import "mail.capnp";
using Core = import "/schema/kinds/core/core.capnp";
$Mail.folder("schema/codec/mail");
$Mail.namespace("mail::sample");

struct Sample {
  flag @0 :Bool;  # A bit.
  small @1 :Int8;  # A negative number must keep its sign.
  port @2 :UInt16;  # Two bytes.
  ratio @3 :Float64;  # A real number.
  colour @4 :Colour;  # An enum.
  name @5 :Text $Mail.initial("\"unnamed\"");  # The empty text must replace the initial one.
  blob @6 :Data $Mail.max(64);  # Bytes with a limit.
  password @7 :Text $Mail.secret;  # Never in a trace.
  timeout @8 :Mail.Duration $Mail.optional;  # Zero differs from nothing.
  ports @9 :List(UInt16) $Mail.max(16);  # Numbers with a limit.
  labels @10 :List(Mail.Entry(Text, List(Text)));  # A map of lists.
  children @11 :List(Sample);  # A recursive type.
  shape @12 :Shape;  # A union.
  status @13 :Mail.Status $Mail.shared;  # A converted type behind a shared pointer.
}

enum Colour {
  red @0;
  darkGreen @1;
}

struct Shape {
  union {
    point @0 :Void;  # No data.
    radius @1 :UInt32;  # A number.
    caption @2 :Text;  # A pointer.
  }
}

struct SampleMail $Mail.mailbox {
  union {
    tick @0 :Void;  # No data.
    store @1 :Store;  # Handles and an API object.
    introduce @2 :Introduce;  # Refs.
  }
}

struct Store {
  object @0 :Core.ConfigMap;  # An object with the codec of stored objects.
  counter @1 :Counter;  # A handle.
  reply @2 :Mail.Reply(Sample);  # An answer.
}

struct Introduce {
  actors @0 :List(Mail.Ref(SampleMail));  # Other actors.
}

struct Counter $Mail.handle("std::shared_ptr<int>") { id @0 :UInt64; }

struct Older {
  # Sample in an earlier version.
  flag @0 :Bool;  # As in Sample.
  small @1 :Int8;  # As in Sample.
}
