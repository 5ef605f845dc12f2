@0xf5c75efe327a8ef3;
# The actor that supervises a Sync (node/base/sync/sync.hpp).

using Mail = import "mail.capnp";
$Mail.folder("node/base/sync");
$Mail.namespace("node");

struct SyncMail $Mail.mailbox {
  sourcesChanged @0 :Void;  # An object that the Sync reads may have changed; run it again.
}
