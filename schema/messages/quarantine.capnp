@0xe94b52d0a8c7f316;
# The actor that records strikes and maintains quarantines (docs/reference/quarantine.md).

using Mail = import "mail.capnp";
$Mail.folder("node/operations/quarantine");
$Mail.namespace("quarantine");

struct QuarantineMail $Mail.mailbox {
  reviewQuarantines @0 :Void;  # This node has a new strike, or a record may have changed.
}
