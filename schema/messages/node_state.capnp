@0xb6370b2baa23132f;
# The actor that bounds the cache of decoded objects.

using Mail = import "mail.capnp";
$Mail.folder("node/base/state");
$Mail.namespace("node");

struct CacheMail $Mail.mailbox {
  dropUnused @0 :Void;  # Drop the objects that nobody has used lately.
}
