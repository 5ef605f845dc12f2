@0xc41f7a93e6d2b805;
# A worker has no credentials for the bucket. Its upstream gives it orders, and signs each of its
# requests (docs/internals/volume-backups.md).

using Mail = import "mail.capnp";
$Mail.folder("node/operations/backup/volumes");
$Mail.namespace("backup");

struct BrokerMail $Mail.mailbox {
  # From a worker to the target "backups" of its upstream.
  askBroker @0 :AskBroker;  # Ask for an order or a signature, or report a result.
}

struct AskBroker {
  question @0 :Text $Mail.max(65536);  # A question of backup_orders.capnp, as JSON. Untrusted.
  reply @1 :Mail.Reply(BrokerAnswer);  # unavailable: ask again.
}

struct BrokerAnswer {
  text @0 :Text $Mail.secret;  # An Order as JSON, a signed URL, or nothing.
}
