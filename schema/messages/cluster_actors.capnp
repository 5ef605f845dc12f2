@0xf82dc9eb41bb524a;
# The actors that manage the members of the cluster. Their checks carry no data: the receiver reads
# the current state, so such a message may be lost or repeated.

using Mail = import "mail.capnp";
using Peers = import "peers.capnp";
using Usage = import "usage.capnp";
$Mail.folder("actors/cluster/rules");
$Mail.namespace("cluster");

struct MembersMail $Mail.mailbox {
  checkMembers @0 :Void;  # Something may have changed; check the members and their roles.
}

struct FailureDetectorMail $Mail.mailbox {
  checkLiveness @0 :Void;
  # An observation may have changed; decide which nodes are dead or stalled.
}

struct DiskMail $Mail.mailbox {
  checkDisks @0 :Void;  # Something may have changed; check the free space of the disks.
}

struct PlacementMail $Mail.mailbox {
  checkPlacement @0 :Void;  # The members may have changed; find out which shards this node hosts.
}

struct RetentionMail $Mail.mailbox {
  checkRetention @0 :Void;
  # The leader or the free space of a disk may have changed; check what to delete.
}

struct HeldMail $Mail.mailbox {
  checkPositions @0 :Void;  # Ask the other replicas how far they have applied the log.
}

struct SamplerMail $Mail.mailbox {
  union {
    sample @0 :Peers.SampleUsage;  # Measure the pods of this process.
    collect @1 :CollectUsage;  # Measure the pods of all nodes that answer within a second.
  }
}

struct CollectUsage {
  namespaces @0 :List(Text) $Mail.type("usage::Namespaces");  # An empty list asks for all.
  reply @1 :Mail.Reply(List(Mail.Entry(Text, Usage.PodSample)));
  # The samples, by the uid of the pod.
}
