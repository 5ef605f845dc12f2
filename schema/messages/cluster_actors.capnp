@0xf82dc9eb41bb524a;
# The actors that keep the cluster together. Their messages carry no data: the receiver reads the
# current state, so a message may be lost or repeated.

using Mail = import "mail.capnp";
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
