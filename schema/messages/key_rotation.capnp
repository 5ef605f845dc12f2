@0xe65ae7b300bc9d72;
# The actor that rotates the cluster's keys (docs/how-to/key-rotation.md).

using Mail = import "mail.capnp";
$Mail.folder("actors/cluster/keys");
$Mail.namespace("keys");

struct KeysMail $Mail.mailbox {
  union {
    rotate @0 :Rotate;  # Carry out a step of a rotation.
    checkKeys @1 :Void;  # Follow the keys in the replicated state, and continue a rotation.
  }
}

struct Rotate {
  step @0 :Text;  # "status", or a step that plan_step() knows.
  reply @1 :Mail.Reply(Data);
  # The status of the keys after the step, as JSON for the shoal command.
}
