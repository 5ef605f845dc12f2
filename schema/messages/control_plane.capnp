@0xa4216c064cd6b5a4;
# The actors of the control plane that are neither controllers nor the scheduler.

using Mail = import "mail.capnp";
$Mail.folder("node/daemon/control_plane");
$Mail.namespace("daemon");

struct BootstrapMail $Mail.mailbox {
  reconcile @0 :Void;  # Create the objects that every cluster has, if they are missing.
}

struct UsageMail $Mail.mailbox {
  measureUsage @0 :Void;
  # Ask all nodes for the CPU and memory usage of their pods, if an autoscaler needs it.
}
