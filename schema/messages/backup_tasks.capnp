@0xe83f6a1d29c7b450;
# The request to shoal-backup for a backup of the cluster's state, and its result, as JSON. During
# an upgrade, shoald may start a shoal-backup of the next version, so the name of a field must never
# change, and a new field must be optional.

using Mail = import "mail.capnp";
$Mail.folder("node/operations/backup/protocol");
$Mail.namespace("backup");

enum TaskStep {
  save @0;  # Save a backup into the node's folder, and restore it on trial.
  upload @1;  # Upload a backup from that folder, and delete old ones in the bucket.
}

struct Task {
  step @0 :TaskStep;
  # What the job does.
  dataDir @1 :Text;
  # The data directory of the node.
  name @2 :Text;
  # The name of the backup's file, as Backup::name() returns it.
  bytes @3 :Int64;
  # The size of the file to upload. 0 for `save`.
  entries @4 :List(Mail.Entry(Text, Text)) $Mail.secret;
  # The data of a Secret: the recovery key for `save`, the settings for `upload`. Never logged.
  freeMin @5 :Int64 $Mail.member("free_bytes_min");
  # The space that `save` must leave free on the disk of the backups.
  trialFreeMin @6 :Int64 $Mail.member("trial_free_bytes_min");
  # The space that the trial restore must leave free on the disk of the data directory.
  publicKey @7 :Text;
  # The public half of the recovery key as PEM, for which `upload` encrypts the backup.
}

struct Outcome {
  done @0 :Bool;
  # Whether the backup was saved and tried, or uploaded.
  error @1 :Text $Mail.secret;
  # What has failed. An upload can be done although the deletion of old backups has failed.
}
