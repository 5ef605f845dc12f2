@0xa9c4e17b60d3f285;
# The state of one restic repository, which holds the backups of one volume, or of the pushed images
# of one node. Each field of RepositoryState is an entry of a ConfigMap, with a name such as
# claim-uid. A text is stored as it is, and anything else as JSON. The name of a field must never
# change, and a new field must be optional. Times are Unix seconds by the clock of a broker, and 0
# means never.

using Mail = import "mail.capnp";
using Orders = import "backup_orders.capnp";
$Mail.folder("node/operations/backup/protocol");
$Mail.namespace("backup");

struct RepositoryState {
  # ---- Identity
  salt @0 :Text $Mail.secret;
  # A random text that never changes. The password and the folder in the bucket are derived from it.
  created @1 :Int64 $Mail.member("created_s");
  # When the ConfigMap was created. No recorded backup is older.
  rank @2 :Int64;
  # Orders the repositories of all claims that had the same name. The one used last has the highest.
  clusterEpoch @3 :Int64;
  # The epoch of the cluster at the last attempt. In another epoch, the cluster has been restored,
  # and the bucket may have backups that `content` does not list.

  # ---- The source. A restore creates the claim and its volume again from these fields.
  node @4 :Text;
  # The node that has the volume or the images, or any_node for a replicated volume.
  claim @5 :Text;
  # The claim as NAMESPACE/NAME. Empty for images, like the other fields about the claim.
  claimUid @6 :Text;
  # The uid of the claim, which tells it from earlier and later ones with its name.
  size @7 :Text;
  # The storage to request, as a quantity.
  class @8 :Text $Mail.member("storage_class");
  # The name of the volume's StorageClass.
  accessMode @9 :Text $Mail.member("access_modes");
  # The access modes of the volume, separated by commas.
  reclaimPolicy @10 :Text;
  # The reclaim policy of the volume.
  claimMetadata @11 :Text $Mail.secret;
  # A JSON object with the labels and the annotations of the claim.

  # ---- Backups on request. One is due while these two fields differ.
  request @12 :Text;
  # The newest request: a unique text from `shoal volume backup`, or from a broker after a restore.
  served @13 :Text $Mail.member("served_request");
  # The last request for which an attempt has ended, with or without success. An attempt counts only
  # if it began after that request was written.

  # ---- The attempts that have ended
  attempts @14 :Int64;
  # Their number, which only grows. It is also the number of the next attempt, whose snapshot gets
  # it as a tag. That attempt deletes all snapshots with a higher number.
  attempted @15 :Int64 $Mail.member("attempted_s");
  # When the last one ended. The volume with the earliest time is saved first.
  failures @16 :Int64;
  # How many have failed since the last good backup. It sets the pause before the next attempt.
  error @17 :Text $Mail.secret;
  # Why the last one has failed. It is empty exactly if `failures` is 0.
  commandUnfinished @18 :Int64;
  # 1 from the start of a pod's command until one has succeeded, and otherwise 0. Meanwhile the
  # volume may contain half a dump, so it is not saved unless a pod uses it.

  # ---- The running attempt. These fields stay if its node dies, so they count only while `alive`
  # is recent.
  activity @19 :Text;
  # What the node does, as a word of Activity. Empty once the attempt has ended.
  activityBegan @20 :Int64 $Mail.member("activity_began_s");
  # When the node began that activity.
  alive @21 :Int64 $Mail.member("alive_s");
  # When a report of the activity was last stored. It is renewed after alive_every_s.

  # ---- Good backups. A failed attempt changes none of these fields.
  bucket @22 :Text;
  # Bucket::location() of the last good backup. If the settings name another one, a backup is due.
  good @23 :Int64 $Mail.member("good_s");
  # When the last good backup began. It is the time of the last entry of `content.snapshots`.
  content @24 :RepositoryContent;
  # What the repository holds.
  reads @25 :Int64 $Mail.member("parts_read");
  # How many checks have read a part of the data without finding damage. It selects the next part,
  # so a damaged part is read again by each attempt.
  read @26 :Int64 $Mail.member("part_read_s");
  # When the backup with the last such check began. The next part is due a day later.
}

struct RepositoryContent {
  snapshots @0 :List(Orders.GoodBackup) $Mail.member("backups");
  # The good backups that the bucket still has, the newest last. At most snapshots_listed_max.
  bytes @1 :Int64;
  # The size of the files in the newest one.
  images @2 :List(Text);
  # The marks of the pushed images in the newest one; see mark_of().
}
