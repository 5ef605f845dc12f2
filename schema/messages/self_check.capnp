@0xc8e4b1a7d35f9026;
# The actor that tests the parts of a node for shoal status.

using Mail = import "mail.capnp";
$Mail.folder("node/daemon/services");
$Mail.namespace("daemon");

struct SelfCheckMail $Mail.mailbox {
  checkParts @0 :Void;  # The actor's own timer: test all parts again.
}
