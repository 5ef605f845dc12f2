@0xfb661370c9ae65e2;
# The actor that keeps lease-bound pods alive.

using Mail = import "mail.capnp";
$Mail.folder("node/guard/fencing");
$Mail.namespace("guard");

struct LeaseMail $Mail.mailbox {
  renewLeases @0 :Void;  # Renew the leases of the pods that this node still owns.
}
