@0xb7e2409d61f8c35a;
# A worker gets the blobs of pushed images from its upstream (docs/internals/images.md).

using Mail = import "mail.capnp";
$Mail.folder("node/runtime/images");
$Mail.namespace("images");

struct ImagesMail $Mail.mailbox {
  # From a worker to the target "images" of its upstream.
  readBlob @0 :ReadBlob;  # Read a part of a blob that a pod of this worker needs.
}

struct ReadBlob {
  source @0 :Text $Mail.max(63);  # The replica that should have the blob.
  range @1 :BlobRange;  # The part to read.
  reply @2 :Mail.Reply(BlobChunk);  # not_found if the source does not have the blob.
}

struct BlobRange {
  owner @0 :Text $Mail.max(63);  # The name of the image's namespace.
  digest @1 :Text $Mail.max(71);  # The digest of the blob.
  size @2 :UInt64;  # The size of the whole blob, in bytes.
  offset @3 :UInt64;  # The first byte to read.
  check @4 :Bool;  # The source first deletes its copy if that is damaged.
}

struct BlobChunk {
  bytes @0 :Data;  # At least one byte.
}
