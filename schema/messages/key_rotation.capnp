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
  reply @1 :Mail.Reply(RotationStatus);  # The status of the keys after the step.
}

struct RotationStatus {
  # Contains no secret.
  dataKey @0 :UInt32;  # The id of the newest data key.
  phase @1 :RotationPhase;  # How far the rotation of the data key is.
  waitsFor @2 :List(Text);  # The members that cannot get the newest data key yet.
  secretsCurrent @3 :UInt64;  # The number of Secrets that are encrypted with this key.
  secretsOutdated @4 :UInt64;  # The number of those that are encrypted with an older one.
  secretsUnreadable @5 :UInt64;  # The number of those whose key is unknown.
  nextCaStep @6 :Text;  # The next step of `shoal rotate ca`: start, switch or finish.
  caBundle @7 :Text;  # The certificates of all trusted authorities, in PEM.
}

enum RotationPhase {
  distributing @0;  # Some member lacks the newest data key, so it is not used yet.
  encrypting @1;  # Some Secrets are still encrypted with older keys.
  complete @2;
}
