@0xc22718fe17b063bc;
# The actor that tells shoal-guard that the process is alive.

using Mail = import "mail.capnp";
$Mail.folder("node/guard/watchdog");
$Mail.namespace("guard");

struct GuardMail $Mail.mailbox {
  beat @0 :Void;  # Write the next heartbeat.
}
