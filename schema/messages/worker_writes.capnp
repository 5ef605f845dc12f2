@0xf27b90c5d83e41a6;
# The actors of a replica that serve the writes of workers (docs/internals/workers.md).

using Mail = import "mail.capnp";
$Mail.folder("node/workers/writes");
$Mail.namespace("workers");

struct WorkerWritesMail $Mail.mailbox {
  requestsWait @0 :Void;  # The RequestQueue may contain a request that can begin.
}
