@0xf5c75efe327a8ef3;
# The actor that supervises a Sync (node/base/sync/sync.hpp).

using Mail = import "mail.capnp";
$Mail.folder("node/base/sync");
$Mail.namespace("node");

struct SyncMail $Mail.mailbox {
  union {
    sourcesChanged @0 :Void;  # Something that the Sync reads may have changed; run it again.
    wakeTimeReached @1 :Void;  # A timer. The last run has asked for a run at this time.

    # The Sync reports its work with these messages, so that `shoal trace` shows it.
    stepDecided @2 :StepDecided;  # The Sync has chosen the next step for an object.
    stepStarted @3 :StepStarted;  # A step has begun, usually in a child program.
    stepFinished @4 :StepFinished;  # A step has ended.
  }
}

struct StepDecided {
  object @0 :Text;  # KIND/NAME or KIND/NAMESPACE/NAME.
  step @1 :Text;  # The name of the step.
  reason @2 :Text;  # Why the step is needed.
}

struct StepStarted {
  object @0 :Text;  # As in StepDecided.
  step @1 :Text;  # The name of the step.
}

struct StepFinished {
  object @0 :Text;  # As in StepDecided.
  step @1 :Text;  # The name of the step.
  status @2 :Mail.Status;  # Why the step has failed.
}
