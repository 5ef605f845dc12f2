@0xc7e59b13a4d8f206;
# The keys of a cluster after their first rotation (docs/how-to/key-rotation.md). They are stored on
# disk and in backups: add fields only at the end and never renumber them.

using Mail = import "mail.capnp";
$Mail.folder("actors/cluster/keys");
$Mail.namespace("keys");
$Mail.includes(["actors/cluster/keys/key_set.hpp"]);

struct KeySet $Mail.cpp("keys::KeySet") $Mail.check("keys::check_complete") {
  # The content of the file identity/keys. The replicated state contains it only in encrypted form.
  generation @0 :UInt64;  # Increases with each change.
  dataKeys @1 :List(Data) $Mail.secret;  # 32 bytes each, newest first. All of them decrypt.
  active @2 :UInt32;  # The index of the data key that encrypts.
  authorities @3 :List(Authority);  # One, or during a rotation the old and the new one.
  tokenKeys @5 :List(Text) $Mail.secret;
  # In PEM, one for each authority. They sign service account tokens.
  signer @4 :UInt32;  # The index of the authority and of the token key that sign.
}

struct Authority $Mail.cpp("tls::KeyPair") {
  certificatePem @0 :Text;  # The certificate of the authority.
  keyPem @1 :Text $Mail.secret;  # Its private key.
}

struct KeyRecord $Mail.converts("keys::KeyRecord") {
  # The body of the object shoal.dev/keys/cluster.
  generation @0 :UInt64;  # The generation of the KeySet.
  sealed @1 :Data $Mail.type("std::string");
  # The KeySet, encrypted like a Secret with its newest data key.
  envelopes @2 :List(Mail.Entry(Data, Data)) $Mail.type("std::map<std::string, std::string>");
  # By the pin of a member's key: the newest data key, encrypted for this member
  # (actors/cluster/keys/envelope.hpp).
}
