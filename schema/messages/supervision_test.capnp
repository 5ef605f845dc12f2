@0xf490b046911c9415;
# The actors of the tests of supervisors.

using Mail = import "mail.capnp";
$Mail.folder("actors/runtime/supervision");

struct CounterMail $Mail.mailbox {
  union {
    add @0 :Add;  # Add to the sum.
    get @1 :Get;  # Report the sum.
    throw @2 :Void;  # Throw an exception.
    finish @3 :Void;  # End normally.
    addLater @4 :AddLater;  # Add 1 when a timer fires.
    askOther @5 :AskOther;  # Report the sum of another counter.
    otherAnswered @6 :OtherAnswered;  # That counter has answered.
  }
}

struct Add {
  amount @0 :Int32;  # The number to add.
}

struct Get {
  reply @0 :Mail.Reply(Mail.BoxedInt32);  # The sum.
}

struct AddLater {
  delay @0 :Mail.Duration;  # The time until the timer fires.
}

struct AskOther {
  other @0 :Mail.Ref(CounterMail);  # The counter to ask.
  reply @1 :Mail.Reply(Mail.BoxedInt32);  # Its sum.
}

struct OtherAnswered {
  reply @0 :Mail.Reply(Mail.BoxedInt32);  # That of AskOther.
  status @1 :Mail.Status;  # Why there is no sum.
  value @2 :Int32;  # The sum.
}

struct EchoMail $Mail.mailbox {
  union {
    ping @0 :Ping;  # Answer at once.
    tick @1 :Void;  # Only count this message.
  }
}

struct Ping {
  reply @0 :Mail.Reply(Mail.BoxedUInt64);  # The generation of the actor.
}
