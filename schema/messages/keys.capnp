@0xc7e59b13a4d8f206;
# The keys of a cluster after their first rotation (docs/how-to/key-rotation.md).

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("shoal::keys::stored");

struct KeySet {
  # The content of the file identity/keys. The replicated state contains it only in encrypted form.
  generation @0 :UInt64;      # increases with each change
  dataKeys @1 :List(Data);    # 32 bytes each, newest first; all of them decrypt
  active @2 :UInt32;          # index of the data key that encrypts
  authorities @3 :List(Authority);  # one, or during a rotation the old and the new one
  signer @4 :UInt32;          # index of the authority and of the token key that sign
  tokenKeys @5 :List(Text);   # PEM; one for each authority; they sign service account tokens

  struct Authority {
    certificate @0 :Text;  # PEM
    key @1 :Text;          # PEM
  }
}

struct KeyRecord {
  # The body of the object shoal.dev/keys/cluster.
  generation @0 :UInt64;  # of the KeySet
  sealed @1 :Data;        # the KeySet, encrypted like a Secret with its newest data key
  envelopes @2 :List(Envelope);

  struct Envelope {
    pin @0 :Data;      # of a member's key
    content @1 :Data;  # the newest data key, encrypted for this member (actors/cluster/keys/envelope.hpp)
  }
}
