@0xc4a1e97b53d20f86;
# The actor that passes the API port of a worker on to the replicas.

using Mail = import "mail.capnp";
$Mail.folder("node/workers/relay");
$Mail.namespace("workers");

struct RelayMail $Mail.mailbox {
  chooseReplicas @0 :Void;  # The members may have changed.
}
