@0xf12fd56ea99e797d;
# The actor of the queues in which API requests wait for a seat.

using Mail = import "mail.capnp";
$Mail.folder("actors/api/fairness/gate");
$Mail.namespace("fairness");

struct QueuesMail $Mail.mailbox {
  dispatch @0 :Void;
  # Start the requests that have a seat, and refuse those that have waited too long.
}
