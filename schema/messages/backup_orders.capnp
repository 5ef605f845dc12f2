@0xd5b2c84a71f3e907;
# The messages between a broker, a node and its job (docs/internals/volume-backups.md). They travel
# as JSON, also between versions, so the name of a field must never change, and a new field must be
# optional. Times are Unix seconds by the clock of the broker.

using Mail = import "mail.capnp";
$Mail.folder("node/operations/backup/protocol");
$Mail.namespace("backup");

# ---- Orders

struct Order {
  # One backup or restore. The broker gives it to a node, which passes it on to shoal-backup.
  ticket @0 :Ticket;
  # Identifies the order in each later question.
  folder @1 :Text;
  # The folder to save or to fill. The broker sets it relative to the node's folder of volumes. The
  # node makes it an absolute path before it starts the job.
  replicated @2 :Bool $Mail.member("is_replicated");
  # Whether the parent of `folder` is the mount point of a replicated volume, which can be fenced.
  monitors @3 :List(Text);
  # The addresses of Ceph's monitors, for the backup of a replicated volume.
  namespace @4 :Text;
  # The namespace of the claim. Empty for pushed images.

  password @5 :Text $Mail.secret;
  # The password of this repository only. Never logged.
  endpoint @6 :Text $Mail.secret;
  # The URL of the S3 server. An order contains no credentials for it.
  bucket @7 :Text;
  # The name of the bucket.
  prefix @8 :Text;
  # The prefix of the cluster's keys in the bucket. It is empty or ends with a slash.
  ca @9 :Text $Mail.member("ca_pem");
  # The authorities that may certify the server. Empty: those of the machine.

  keep @10 :Int64;
  # The number of the newest snapshots that stay, including the one that this order saves.
  keepDaily @11 :Int64;
  # The number of days of which the last snapshot stays too.
  readPart @12 :Int64;
  # If it is not 0, the check reads this one of check_parts parts of the data, and a prune follows.
  recorded @13 :List(GoodBackup);
  # The good backups that the cluster has recorded for the repository, the newest last.
  outdated @14 :Bool $Mail.member("record_is_outdated");
  # Whether the cluster has gone back to an earlier state. The bucket may then have later backups.

  pod @15 :Text;
  # The name of the pod whose command precedes the backup. Empty if there is no command.
  podUid @16 :Text;
  # The uid of that pod.
  container @17 :Text;
  # The container in which the command runs.
  restarts @18 :Int64;
  # The restart count of that container, which selects its running instance.
  command @19 :List(Text) $Mail.secret;
  # The program and its arguments. Empty if there is no command.
  obstacle @20 :Text $Mail.secret;
  # Why a command that is needed cannot run. If this is not empty, the backup fails.

  at @21 :Int64 $Mail.member("at_s");
  # A restore takes the last snapshot up to this time. With 0, it takes the newest.
  files @22 :List(Text);
  # The blobs that a restore of images looks for, as OWNER/HEX.

  work @23 :Text;
  # The job's own folder, on the same disk as the node's volumes or images. Set by the node.
  freeMin @24 :Int64 $Mail.member("free_bytes_min");
  # The space that a restore must leave free on that disk. Set by the node.
}

struct Ticket {
  # Names an order. It grants nothing: the broker checks it against its own view every time.
  volume @0 :Text;
  # The name of a PersistentVolume. Empty stands for the pushed images of the node.
  repository @1 :Text;
  # The id of the repository.
  bucket @2 :Text;
  # Bucket::location() at the time of the order. The ticket is void for any other bucket.
  restores @3 :Bool;
  # Whether the order is a restore, which may only read from the repository.
  request @4 :Text;
  # The request that the order answers: that of the repository, or the restore annotation.
  attempt @5 :Int64;
  # The number of this attempt to save: the `attempts` of the repository at the time of the order.
  began @6 :Int64 $Mail.member("began_s");
  # When the broker gave the order.
  images @7 :List(Text);
  # The marks of the pushed images that the order saves; see mark_of().
  epoch @8 :Int64;
  # The epoch of the writer of a replicated volume, or 0. The ticket is void in any other epoch.
}

struct GoodBackup {
  # A backup that a broker has recorded as good. Lists of them are in the order of these commits,
  # which depends on no clock.
  id @0 :Text;
  # The first snapshot_id_digits of the id of restic's snapshot.
  time @1 :Int64 $Mail.member("time_s");
  # When the backup began.
  changed @2 :Bool;
  # Whether files changed while they were read, so that they may not fit together.
}

struct OrderResult {
  # How an order has ended. After a restore, it is also stored as an annotation of the volume.
  error @0 :Text $Mail.secret;
  # Why the order has failed. Empty means success.
  folderExists @1 :Bool;
  # Whether a restore was refused because its folder exists. `error` says so too.
  snapshots @2 :List(Int64);
  # After a backup, the times of the earlier snapshots that stay. After a restore, the time of the
  # restored one.
  bytes @3 :Int64;
  # The size of the files that were saved or restored.
  id @4 :Text;
  # The id of the new snapshot.
  changed @5 :Bool;
  # Whether the files of the saved or restored snapshot changed while they were read.
  commandFailed @6 :Bool;
  # Whether the pod's command has failed or could not run.
}

# ---- Questions. Each is one JSON object, with the fields of QuestionHead and those of its body.

enum Topic {
  order @0;  # OrderRequest
  activity @1;  # ActivityReport
  url @2;  # FileRequest
  report @3;  # ResultReport
}

struct QuestionHead {
  ask @0 :Topic;
  # Selects the body.
  ticket @1 :Ticket $Mail.optional;
  # The order that the question is about. A job omits it, and its node adds it, because a broker
  # requires it. In a request for an order, only `restores` counts.
}

struct OrderRequest {
  # The body of `order`. The answer is an Order, or empty if there is nothing to do.
  busy @0 :Busy;
  # The orders that the node cannot begin now.
}

struct Busy {
  volumes @0 :List(Text);
  # The volumes for which the node has an order already. An empty name stands for its images.
  pods @1 :List(Text);
  # The uids of the pods whose commands belong to these orders. A second command would overwrite the
  # dump that a job is reading.
  namespaces @2 :List(Text);
  # The namespaces that have used up their share of the node's jobs.
}

struct ActivityReport {
  # The body of `activity`. The answer is empty; the error `forbidden` stops the order.
  doing @0 :Activity;
  # What the node does for the order now.
}

enum Activity {
  # `shoal volume list` shows these words.
  command @0;  # The pod's command runs.
  waiting @1;  # The order waits for a place among the jobs of the node.
  saving @2;  # The job runs.
}

struct FileRequest {
  # The body of `url`. The answer is a signed URL for this one request to the bucket.
  method @0 :Text;
  # GET, PUT or DELETE.
  path @1 :Text;
  # A file of the repository, such as keys/HEX, or a folder to list, such as keys/.
  page @2 :Text $Mail.secret;
  # The token of the page at which a listing continues. Empty for the first page.
}

struct ResultReport {
  # The body of `report`. The answer is empty, and comes once the result is committed.
  result @0 :OrderResult;
  # How the order has ended.
}

struct AnswerToJob {
  # The line with which a node answers a question of its job. Exactly one field is set.
  text @0 :Text $Mail.optional $Mail.secret;
  # The answer of the broker.
  error @1 :Text $Mail.optional $Mail.secret;
  # Why there is no answer.
}
