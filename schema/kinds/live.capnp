@0xd3c1f27a9b64e815;
# The running parts of a shoal cluster. These objects are not stored: the nodes are asked for them.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "live", group = "shoal.dev", version = "v1alpha1",
    openapi = "dev.shoal.v1alpha1");

struct Actor
    $Api.kind(plural = "actors", clusterScoped = true, verbs = "delete,get,list",
      selectable = ["status.kind", "status.state"],
      columns = [
        (name = "Name", format = "name"),
        (name = "State", cell = ".status.state"),
        (name = "Restarts", type = "integer", cell = ".status.restarts"),
        (name = "Mailbox", type = "integer", cell = ".status.mailboxDepth"),
        (name = "Age"),
        (name = "Handled", type = "integer", priority = 1, cell = ".status.handled"),
        (name = "Last Crash", priority = 1, cell = ".status.lastCrash", none = "<none>")]) {
  # A supervised part of a node, such as the scheduler. Deleting an actor kills it, and its
  # supervisor restarts it.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # The name is the path, with ":" instead of "/". The label shoal.dev/node names the node.
  status @1 :ActorStatus $Api.proto(2) $Api.always;
  # Current state of the actor.
}

struct ActorStatus {
  # State of an actor.
  path @0 :Text $Api.proto(1) $Api.always;
  # Position in the supervision tree. It begins with the name of the node.
  kind @1 :Text $Api.proto(2) $Api.always;
  # Type of the actor in the source code.
  state @2 :Text $Api.proto(3) $Api.always;
  # Whether the actor runs, waits for a restart, or has failed too often.
  restarts @3 :Int64 $Api.proto(4) $Api.always;
  # Number of restarts since the node started.
  generation @4 :Int64 $Api.proto(5) $Api.always;
  # Number of starts.
  mailboxDepth @5 :Int64 $Api.proto(6) $Api.always;
  # Number of waiting messages.
  ageSeconds @6 :Float64 $Api.proto(7) $Api.always;
  # Seconds since the last start.
  oldestMessageSeconds @7 :Float64 $Api.proto(8) $Api.always;
  # Seconds that the oldest message has been waiting.
  handled @8 :Int64 $Api.proto(9) $Api.always;
  # Number of handled messages.
  quarantined @9 :Int64 $Api.proto(10) $Api.always;
  # Number of messages that were set aside because they crashed the actor repeatedly.
  handling @10 :Text $Api.proto(11);
  # Type of the message that the actor is handling now.
  lastCrash @11 :Text $Api.proto(12);
  # Reason of the last crash.
  cpuSeconds @12 :Float64 $Api.proto(13) $Api.always;
  # CPU time of its handlers and of its own threads, over all restarts.
  handlingSeconds @13 :Float64 $Api.proto(14) $Api.always;
  # Total time that its handlers have taken, over all restarts.
  waitedSeconds @14 :Float64 $Api.proto(15) $Api.always;
  # Total time that the handled messages have waited in the mailbox, over all restarts.
  lastDeath @15 :ActorDeath $Api.proto(16);
  # The last death and the recovery from it. Absent if the actor has not died.
}

struct ActorDeath {
  # The death of an actor. Each duration counts from the death, and is absent until its step is done.
  generation @0 :Int64 $Api.proto(1) $Api.always;
  # The generation that died.
  time @1 :Api.MicroTime $Api.proto(2);
  # When it died, by the clock of its machine.
  detectSeconds :union $Api.proto(3) { unset @2 :Void; value @3 :Float64; }
  # Seconds until its supervisor noticed the death.
  restartSeconds :union $Api.proto(4) { unset @4 :Void; value @5 :Float64; }
  # Seconds until the actor had started again.
  workSeconds :union $Api.proto(5) { unset @6 :Void; value @7 :Float64; }
  # Seconds until it did useful work again: it had handled a message to its end, and was able to do
  # its job. For that, a supervisor must have started its children, Raft must know a leader, and a
  # controller or the scheduler must have taken over its shard.
  idle @8 :Bool $Api.proto(6);
  # True if no message was waiting, so that workSeconds ends when the actor was ready for one.
}

struct Peer
    $Api.kind(plural = "peers", clusterScoped = true, verbs = "get,list",
      selectable = ["status.role"],
      columns = [
        (name = "Name", format = "name"),
        (name = "Role", cell = ".status.role"),
        (name = "Address", cell = ".status.peerAddress"),
        (name = "Term", type = "integer", cell = ".status.term"),
        (name = "Applied", type = "integer", cell = ".status.appliedIndex"),
        (name = "Health", cell = ".status.health"),
        (name = "Zone", priority = 1, cell = ".status.zone", none = "<none>"),
        (name = "Pod CIDR", priority = 1, cell = ".status.podCIDR", none = "<none>")]) {
  # A member of the cluster, as the node that answers the request sees it.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # The name is that of the node.
  status @1 :PeerStatus $Api.proto(2) $Api.always;
  # Current state of the member.
}

struct PeerStatus {
  # State of a member of the cluster.
  role @0 :Text $Api.proto(1) $Api.always;
  # Role in Raft, such as Leader, Voter or Learner. Dead or Unknown if the member does not answer.
  address @1 :Text $Api.proto(2) $Api.always;
  # Host and port of its API server.
  peerAddress @2 :Text $Api.proto(3) $Api.always;
  # Host and port at which it listens for other nodes.
  connected @3 :Bool $Api.proto(4) $Api.always;
  # Whether the member has answered within a second.
  term @4 :Int64 $Api.proto(5) $Api.always;
  # Its current Raft term.
  appliedIndex @5 :Int64 $Api.proto(6) $Api.always;
  # Index of the last log entry that it has applied.
  memberId @6 :Text $Api.proto(7) $Api.always;
  # Its id in Raft. A node that has lost its log gets a new one.
  podCIDR @7 :Text $Api.proto(8) $Api.always;
  # Range of the addresses of its pods.
  zone @8 :Text $Api.proto(9) $Api.always;
  # Its failure zone, as given by --zone.
  declaredDead @9 :Bool $Api.proto(10) $Api.always;
  # Whether the leader has declared the member dead.
  stalled @10 :Bool $Api.proto(11) $Api.always;
  # Whether the leader has found that the member does not apply the log, for example because its
  # disk hangs. A stalled member hosts no controllers and gets no new pods.
  health @11 :Text $Api.proto(12) $Api.always;
  # What the cluster believes: Dead if declaredDead is set, else Stalled or Healthy.
  controllers @12 :List(Text) $Api.proto(13);
  # The shards of controllers that are placed on the member, such as deployment-0 or scheduler.
  faultsAllowed @13 :Bool $Api.proto(14) $Api.always;
  # Whether the member has answered and runs with --allow-faults.
  faultsStoppedAt @14 :Api.MicroTime $Api.proto(15);
  # When a user last ended all faults of the member at once, as shoal chaos stop does. A chaos run
  # ends when this time changes.
  faultsStoppedBy @15 :Text $Api.proto(16);
  # The user who did so.
  startedAt @16 :Api.MicroTime $Api.proto(17);
  # When its shoald started, by the clock of its machine.
  crashes @17 :List(PeerCrash) $Api.proto(18);
  # The last 16 actors and programs that have crashed or were killed since then, oldest first. The
  # list begins with the previous shoald, if that did not end normally.
  checks @18 :List(PeerCheck) $Api.proto(19);
  # Whether the member has recently seen its parts work. shoal status shows these results.
  natAddress @19 :Text $Api.proto(20);
  # The public address that a router translates to the host of address, as given by --nat-address.
}

struct PeerCheck {
  # The state of one part of a node.
  area @0 :Text $Api.proto(1) $Api.always;
  # The row of shoal status to which the part belongs, such as nodes, network or ingress.
  state @1 :Text $Api.proto(2) $Api.always;
  # One of unused, ok, warning, pending, unknown and failed.
  part @2 :Text $Api.proto(3) $Api.always;
  # The name of the part, such as routes.
  message @3 :Text $Api.proto(4);
  # The problem and the next step.
  endpoints @4 :List(Text) $Api.proto(5);
  # The addresses and ports at which clients reach the part.
}

struct PeerCrash {
  # The unplanned end of an actor or a program of a node.
  number @0 :Int64 $Api.proto(1) $Api.always;
  # Counts the crashes since startedAt, from 1.
  name @1 :Text $Api.proto(2) $Api.always;
  # The path of the actor, or the name of the program, such as shoald or guard.
  reason @2 :Text $Api.proto(3) $Api.always;
  # Why it ended, such as SIGSEGV.
}

struct RaftStatus
    $Api.kind(plural = "raftstatuses", clusterScoped = true, verbs = "get,list",
      columns = [(name = "Name", format = "name")]) {
  # What one node knows about the replicated log. `shoal raft status` shows it as a table.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # The name is that of the node.
  status @1 :Api.Json $Api.proto(2) $Api.always;
  # Role, term, log positions, voters and progress of followers. For diagnosis; fields may change.
}
