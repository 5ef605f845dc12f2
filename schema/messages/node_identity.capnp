@0xe8ffb35a2ff85707;
# The actor that keeps a node's certificates valid.

using Mail = import "mail.capnp";
$Mail.folder("node/identity");
$Mail.namespace("identity");

struct CertificatesMail $Mail.mailbox {
  union {
    renew @0 :Void;  # Renew the certificates that are due, and do so again later.
    namesChanged @1 :Void;  # The names of the API may have changed.
  }
}
