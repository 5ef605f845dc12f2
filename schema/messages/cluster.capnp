@0x964cf1ca8391532e;
# The replicated state of the cluster itself, and the messages with which a machine joins. Nodes of
# different versions store and exchange them: add fields only at the end and never renumber them.

using Mail = import "mail.capnp";
$Mail.folder("actors/cluster/rules");
$Mail.namespace("cluster");
$Mail.includes(["actors/cluster/rules/join.hpp"]);

struct Member $Mail.converts("cluster::Member") {
  # The body of the object shoal.dev/members/NAME.
  name @0 :Text;  # The name of the node.
  id @1 :UInt64;  # Raft's member id: 64 random bits, created together with the node's log.
  pin @2 :Data $Mail.type("std::string");  # SHA-256 of the node's public key, 32 bytes.
  host @3 :Text;  # The address on which it listens for other nodes.
  port @4 :UInt16;  # The port on which it listens for other nodes.
  api @5 :Text;  # The address of its API server, host:port.
  zone @6 :Text;  # Its failure domain.
  podCidr @7 :Text;  # The range of the addresses of its pods.
  generation @8 :UInt64;  # How often the node lost its log and joined again with a new id.
  dead @9 :Bool;  # The node was declared dead and has not returned.
  witness @10 :Bool;  # The node votes and stores the log, but has no state and never leads.
  lowestLevel @11 :UInt32;  # The lowest feature level that its program knows.
  highestLevel @12 :UInt32;  # The highest one.
  worker @13 :Bool;  # The node has no replica and no keys, and is not part of the Raft group.
  roleChanges @14 :UInt64;  # How often `worker` has changed.
  stalled @15 :Bool;
  # The leader has found that the node does not apply the log, so it gets no duties.
  simulatedNodes @16 :UInt32;  # How many simulated nodes a worker may host.
  clock @17 :UInt8;  # What the leader has found about its clock. 0: agrees, 1: wrong, 2: disputed.
  tunnelKey @18 :Data $Mail.type("std::string");  # Its public WireGuard key, 32 bytes, or empty.
  encrypts @19 :Bool;  # If any replica has this, all nodes encrypt their traffic.
  natAddress @20 :Text;  # The address that a router translates to `host`, or empty.
  behindNat @21 :Bool;  # No node can connect to this worker, and `host` is in its pod range.
}

struct Members $Mail.converts("cluster::Members") {
  all @0 :List(Member) $Mail.max(1024);  # Sorted by name.
}

struct StoredToken $Mail.cpp("cluster::StoredToken") {
  # The body of the object shoal.dev/jointokens/ID.
  hash @0 :Text $Mail.secret;  # SHA-256 of the secret, in hexadecimal.
  expires @1 :Int64;  # The end of its validity, as Unix time in nanoseconds.
  issuer @2 :Text;
  # The hash of the join key at the time of creation. The token ends when that key changes.
  role @3 :JoinRole;  # The role that this token permits.
  pin @4 :Text;  # If set, the token admits only the key with this pin, in hexadecimal.
  endorsement @5 :Endorsement;  # Empty unless the token was prepared without a cluster.
}

struct Endorsement $Mail.cpp("cluster::Endorsement") {
  # The key of a prepared token vouches for the join key of the cluster that has imported the token.
  key @0 :Data;  # The public key (DER). The token contains its hash.
  signature @1 :Data;  # Of the cluster's id and the hash of its join key.
}

enum JoinRole $Mail.cpp("cluster::JoinRole") {
  node @0;
  worker @1;
  witness @2;
}

struct JoinRequest $Mail.cpp("cluster::JoinRequest") {
  tokenId @0 :Text;  # Empty: a member that has lost its log is identified by its key.
  secret @1 :Text $Mail.secret;  # The secret of the token.
  member @2 :Member;  # Without `generation` and `dead`. `podCidr` is the requested range or empty.
  epoch @3 :UInt64;
  # With `asksMembership`: the cluster epoch of the sender's state, or 0 if it has no state.
  wantsIntroduction @4 :Bool;
  # The sender does not want to join yet. The answer is an Introduction. The sender adds the secret
  # only after the receiver has proved itself, and then gets the settings too.
  asksMembership @5 :Bool;
  # The sender does not want to join. It asks whether it is still a member.
}

struct Introduction $Mail.cpp("cluster::Introduction") {
  # A member proves to a new node that it belongs to the cluster of the node's token.
  joinKey @0 :Data;  # The public join key (DER). The token contains its hash.
  pin @1 :Data;  # The pin of the member's own key.
  signature @2 :Data;  # Of the cluster's id and `pin`, made with the join key.
  others @3 :List(Address) $Mail.max(9);
  # A witness or a worker has no join key. Instead of the fields above, it names replicas.
  cluster @4 :Text;  # The id of the cluster, which a prepared token lacks.
  endorsement @5 :Endorsement;  # For a prepared token, which contains the hash of its key instead.
  tellsSettings @6 :Bool;  # The question had the secret, and the member is newer than 0.1.0.
  settings @7 :List(Text);  # The member's flags that all nodes must share, each as NAME=VALUE.
}

struct Address $Mail.converts("PeerAddress") {
  host @0 :Text;  # An IP address.
  port @1 :UInt16;  # The port for other nodes.
}

struct JoinAnswer $Mail.cpp("cluster::JoinAnswer") {
  # Sent over a TLS connection on which both sides have proved their keys.
  cluster @0 :Text;  # The id of the cluster.
  caCertificatePem @1 :Text;  # The certificate of the first authority.
  caKeyPem @2 :Text $Mail.secret;  # Its private key.
  serviceAccountKeyPem @3 :Text $Mail.secret;  # The first key for the tokens of service accounts.
  dataKey @4 :Data $Mail.secret;  # The first key that encrypts Secrets.
  members @5 :Members;  # The replicas, the witnesses and the new member.
  rotatedKeys @6 :Data $Mail.secret;  # A KeySet (keys.capnp). Empty until the first rotation.
  issuer @7 :Text;  # For a worker, which gets none of the keys: the hash of the public join key.
}
