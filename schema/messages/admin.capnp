@0x8c6976e5b5410415;
# The requests of the shoal command. They come from a program that has the node's key, or from an
# administrator through the API. Other nodes may not send them.

using Mail = import "mail.capnp";
using Cluster = import "cluster.capnp";
using Keys = import "key_rotation.capnp";
using Peers = import "peers.capnp";
using Replica = import "replica.capnp";
$Mail.folder("actors/cluster/admin");
$Mail.namespace("cluster");

struct AdminMail $Mail.mailbox {
  # Addressed to the path "admin".
  union {
    propose @0 :Replica.Propose;  # Replicate a transaction. The node chooses the timeout.
    raftStatus @1 :Peers.GetRaftReport;
    # Report what this node knows about its log and its group.
    snapshot @2 :ReadSnapshot;  # Read a part of this node's current state.
    skip @3 :SkipEntry;  # Make the cluster skip an entry that crashes its replicas.
    removeMember @4 :RemoveMember;  # End a membership for good.
    rotate @5 :Keys.Rotate;  # Carry out a step of a key rotation.
    createToken @6 :CreateToken;  # Create a join token.
    listTokens @7 :ListTokens;  # List the join tokens that are valid.
    revokeToken @8 :RevokeToken;  # End a join token.
    kubeconfig @9 :IssueKubeconfig;  # Issue the credentials of an administrator.
    killProcess @10 :KillProcess;  # Make shoald kill itself.
    promoteMember @11 :PromoteMember;  # Give a worker a replica and the keys of the cluster.
    readiness @12 :GetReadiness;  # Report whether this node's own Node is Ready.
    importToken @13 :ImportToken;  # Accept a join token that was prepared without a cluster.
  }
}

struct ReadSnapshot {
  exportId @0 :UInt64;  # 0: start a new export.
  number @1 :UInt64;  # The number of the part. Parts are read in order, from 0.
  reply @2 :Mail.Reply(SnapshotPart);
  # `gone` if the export was closed because it was not read in time.
  onlyIfCurrent @3 :Bool;
  # For a new export: answer `unavailable` if the state may lack an acknowledged write.
}

struct SnapshotPart {
  exportId @0 :UInt64;  # The id with which to ask for the next part.
  applied @1 :Mail.LogIndex;  # The last entry that the whole state contains.
  term @2 :Mail.Term;  # The term of that entry.
  bytes @3 :Data;  # Empty: there are no more parts.
  secrets @4 :Data $Mail.secret;
  # Only with the empty part: the keys of the cluster, as a JoinAnswer without members.
}

struct SkipEntry {
  index @0 :Mail.LogIndex;  # The entry.
  reply @1 :Mail.Reply(Mail.BoxedBool);
  # True: this replica has skipped it. False: the leader was asked; ask again. An error says why the
  # entry cannot be skipped.
}

struct RemoveMember {
  name @0 :Text;  # A node that was declared dead, unless `running` is set.
  reply @1 :Mail.Reply(Mail.Done);  # Answered when its record is deleted.
  running @2 :Bool;  # The node runs and has been drained. It stops when it learns of its removal.
}

struct PromoteMember {
  name @0 :Text;  # A worker that is alive.
  reply @1 :Mail.Reply(Mail.Done);  # Answered when its record has changed. It restarts afterwards.
}

struct GetReadiness {
  reply @0 :Mail.Reply(Readiness);  # Answered at once. It needs no credentials for the API.
}

struct Readiness {
  worker @0 :Bool;  # The node is a worker.
  problem @1 :Text;  # Why its Node is not Ready. Empty: it is.
}

struct CreateToken {
  role @0 :Cluster.JoinRole;  # What a machine may become with the token.
  lifetimeS @1 :Int64;  # How long it is valid, in seconds: at most 365 days.
  reply @2 :Mail.Reply(CreatedToken);  # Answered when the token is committed.
  pin @3 :Text;  # If set, the token admits only the key with this pin, in hexadecimal.
}

struct CreatedToken {
  token @0 :Text $Mail.secret;  # The text to copy to the new machine.
  listed @1 :ListedToken;  # Its public part.
  join @2 :Text;  # The HOST:PORT at which machines can join this node.
}

struct ImportToken {
  prepared @0 :Text $Mail.secret;  # One line of the file of `shoal token prepare`.
  reply @1 :Mail.Reply(ListedToken);  # Answered when the token is committed.
}

struct ListTokens {
  reply @0 :Mail.Reply(List(ListedToken));  # Sorted by id.
}

struct ListedToken {
  id @0 :Text;  # Identifies the token.
  role @1 :Cluster.JoinRole;  # What a machine may become with it.
  expires @2 :Mail.WallTime;  # The end of its validity.
}

struct RevokeToken {
  id @0 :Text;  # The token.
  reply @1 :Mail.Reply(Mail.Done);  # notFound if there is no such token.
}

struct IssueKubeconfig {
  lifetimeS @0 :Int64;  # How long its certificate is valid, in seconds: at most 365 days.
  server @1 :Text;  # HOST or HOST:PORT of the API. Empty: this node's own address.
  reply @2 :Mail.Reply(Kubeconfig);  # Answered at once.
  forOutside @3 :Bool;  # Without a server, a node with --nat-address writes that address.
}

struct Kubeconfig {
  yaml @0 :Text $Mail.secret;  # The content of the file.
}

struct KillProcess {
  node @0 :Text;  # The name of the receiver, or of a worker to which it passes the request on.
  reply @1 :Mail.Reply(Mail.Done);  # Answered shortly before the process ends.
}
