@0xa4216c064cd6b5a4;
# The actors of the control plane that are neither controllers nor the scheduler.

using Mail = import "mail.capnp";
using Scheduler = import "scheduler.capnp";
$Mail.folder("node/control_plane");
$Mail.namespace("node");

struct BootstrapMail $Mail.mailbox {
  reconcile @0 :Void;  # Create the objects that every cluster has, if they are missing.
}

struct UsageMail $Mail.mailbox {
  measureUsage @0 :Void;  # Ask all nodes what their pods use, if an autoscaler needs it.
}

struct EventsMail $Mail.mailbox {
  podReports @0 :PodReports;  # Write these reports as Events.
}

struct PodReports {
  all @0 :List(Scheduler.PodReport);  # They are lost if the actor dies before it has written them.
}
