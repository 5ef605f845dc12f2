@0xf22c57af20d9026d;
# The messages between nodes. Nodes of different versions exchange them: add fields and messages
# only at the end and never renumber them. actors/cluster/rules/senders.cpp says who may send which.

using Mail = import "mail.capnp";
using Cluster = import "cluster.capnp";
using Journal = import "journal.capnp";
using Raft = import "raft.capnp";
using Tap = import "tap.capnp";
using Usage = import "usage.capnp";
$Mail.folder("actors/cluster/rules");
$Mail.namespace("cluster");
$Mail.includes(["actors/cluster/rules/check.hpp",
                "actors/cluster/rules/disk_decision.hpp",
                "actors/cluster/rules/state_hashes.hpp",
                "actors/cluster/rules/upgrade.hpp"]);

struct PeerMail $Mail.mailbox {
  # Addressed to the path "cluster".
  union {
    raft @0 :Raft.Message;  # For the receiver's Raft actor.
    submit @1 :Transactions;  # For the log of the receiver, which is the leader.
    snapshotChunk @2 :Chunk;  # A part of a snapshot. All parts come before Raft's `snapshot`.
    snapshotTransfer @3 :TransferRequest;  # Send your state to a member.
    observation @4 :Observation;
    # Whether the sender reaches another node. Sent to all when it changes.
    members @5 :MemberList;  # All members, for a node whose own state may not know them.
    addresses @6 :Addresses;  # Where the sender and its neighbours listen.
    program @7 :Program;  # The feature levels of the sender's program, for the leader.
    disk @8 :DiskReport;  # The free space on the sender's disk.
    stateHashes @9 :ReportedHashes;  # Hashes of the sender's state, to compare.
    inspection @10 :Inspection;  # A question about the receiver itself.
    askController @11 :AskController;  # For a program that is connected to the receiver.
  }
}

struct Transactions {
  all @0 :List(Data);  # Each is an encoded Transaction of log.capnp, which the leader copies.
}

struct AskController {
  controller @0 :Text;  # The name of a Controller.
  generation @1 :Int64;  # Its generation, for which the sender has checked that it may answer.
  uid @2 :Text;  # Its uid.
  review @3 :Data $Mail.secret;  # An encoded ToProgram of external.capnp.
  reply @4 :Mail.Reply(ControllerAnswer);  # unavailable if no process is active on the receiver.
}

struct ControllerAnswer {
  reviewed @0 :Data $Mail.secret;  # An encoded FromProgram.
}

struct Chunk {
  meta @0 :Raft.SnapshotMeta;  # Describes the whole snapshot.
  number @1 :UInt64;  # Parts are sent in order, from 0.
  last @2 :Bool;  # No part follows.
  bytes @3 :Data;  # The content.
  reply @4 :Mail.Reply(Mail.Done);  # Answered when the part is on the receiver's disk.
}

struct TransferRequest {
  # The sender repeats the request until the state has arrived.
  receiver @0 :Mail.MemberId;  # The member that needs the state.
  atLeast @1 :Mail.LogIndex;
  # The lowest acceptable index of the state. With a lower one, the leader's log would not continue
  # the state.
  seen @2 :UInt64;  # The number of accepted parts that the sender knows of. 0: start.
  reply @3 :Mail.Reply(TransferProgress);  # Answered when more than `seen` parts were accepted.
}

struct TransferProgress {
  taken @0 :UInt64;  # The number of accepted parts.
  done @1 :Bool;  # All parts were accepted.
  meta @2 :Raft.SnapshotMeta;  # Describes the snapshot that is being sent.
}

struct Observation {
  peer @0 :Text;  # The observed node.
  health @1 :PeerHealth;  # What the sender sees of it.
}

enum PeerHealth {
  alive @0;
  refused @1;  # The control connection was closed, and no process listens on the port.
  silent @2;
  # Nothing was received for longer than the measured latency explains, or there is no connection.
}

struct MemberList {
  all @0 :Cluster.Members;  # The members in the sender's state.
  asOf @1 :Mail.Revision;
  # The revision of that state. Receivers ignore a list that is older than what they know.
  featureLevel @2 :UInt32;  # The feature level of that state.
}

struct Addresses {
  members @0 :Cluster.Members;
  # The sender and its neighbours that have moved, with the addresses that they have reported.
}

struct Program {
  member @0 :Cluster.Member;  # The sender's record, with the levels that its program knows.
}

struct DiskReport $Mail.cpp("cluster::DiskReport") {
  state @0 :DiskState;  # Which limit the free space is below.
  space @1 :DiskSpace;  # The measurement.
  needed @2 :UInt64;  # The soft limit, in bytes.
}

enum DiskState $Mail.cpp("disk_pressure::DiskState") {
  ok @0;
  soft @1;
  critical @2;
}

struct DiskSpace $Mail.cpp("disk_pressure::DiskSpace") {
  free @0 :UInt64;  # The bytes that are available.
  size @1 :UInt64;  # The size of the disk, in bytes.
}

struct ReportedHashes {
  form @0 :UInt32;
  # The version of the calculation. Hashes of different versions cannot be compared.
  all @1 :List(StateHash) $Mail.max(8) $Mail.type("std::deque<StateHash>");  # Sorted by index.
}

struct StateHash $Mail.cpp("cluster::StateHash") {
  index @0 :UInt64;  # An entry of the log.
  hash @1 :UInt64;  # The hash of the state after this entry.
}

struct Inspection {
  # The answers to these requests do not depend on their sender.
  union {
    status @0 :GetNodeStatus;  # The role and the position in the log.
    raftStatus @1 :GetRaftReport;  # All that the node knows about its log and its group.
    actors @2 :ListActors;  # The actors of the node.
    killActor @3 :KillActor;  # Kill one of them.
    podUsage @4 :SampleUsage;  # The CPU and memory that its pods use.
    pollTrace @5 :PollTrace;  # The messages that its actors handle.
    journal @6 :Journal.Read;  # Its last writes and their causes.
    faults @7 :FaultRequest;  # Create, list or end its faults.
    killProcess @8 :KillOwnProcess;  # Make shoald kill itself.
  }
}

struct GetNodeStatus {
  reply @0 :Mail.Reply(NodeStatus);  # Answered at once.
  withChecks @1 :Bool;  # The answer must have the checks. The failure detector does not need them.
  entry @2 :Mail.LogIndex;  # The answer must say whether the node skips this entry. 0: none.
  roundTrip @3 :Mail.Duration;
  # What the sender has measured to the receiver, for a witness or a worker. 0: it does not say.
}

struct NodeStatus {
  member @0 :Mail.MemberId;  # The node's member id.
  role @1 :Text;  # Leader, Voter, Learner, Witness or Worker.
  term @2 :Mail.Term;  # Its current term.
  applied @3 :Mail.LogIndex;  # The last entry that it has applied.
  heldAt @4 :Mail.LogIndex;
  # The entry that it does not apply, because it crashes the process. 0: none.
  notified @5 :Mail.LogIndex;
  # The last entry that it has applied, saved and told its actors about.
  unheard @6 :List(Observation) $Mail.max(1024);  # The members that it does not hear.
  faultsAllowed @7 :Bool;  # The node runs with --allow-faults.
  faultsStoppedAt @8 :Mail.WallTime;  # When a user last ended all of its faults. 0: never.
  faultsStoppedBy @9 :Text;  # That user.
  startedAt @10 :Mail.WallTime;  # When its process started. 0: it does not report crashes.
  crashes @11 :List(CrashRow) $Mail.max(16);  # The newest ones, oldest first.
  wall @12 :Mail.WallTime;  # The time of day of its machine. 0: it does not report that.
  saveTime @13 :Mail.Duration;  # The median time of its last writes to the log. 0: not known.
  portTests @14 :List(PortTest) $Mail.max(32);  # Its last tests of the other replicas.
  checks @15 :List(Check) $Mail.max(64);  # Whether the parts of the node work.
  skipsEntry @16 :Bool;  # It skips the request's entry, although `applied` may be beyond it.
  prefersZone @17 :Bool;  # Its program places shards in the majority's zone. 0.1.0 does not.
}

struct Check $Mail.cpp("cluster::Check") {
  area @0 :Area;  # The row of the verdict to which the part belongs.
  state @1 :CheckState;  # The result.
  part @2 :Text;  # The name of the part.
  message @3 :Text $Mail.secret;  # The problem and the next step.
  endpoints @4 :List(Text);  # Where clients reach the part, as IP:PORT.
}

enum Area $Mail.cpp("cluster::Area") {
  nodes @0;
  network @1;
  address @2;
  ingress @3;
  storage @4;
  backups @5;
  credentials @6;
}

enum CheckState $Mail.cpp("cluster::CheckState") {
  unused @0;
  ok @1;
  warning @2;
  pending @3;
  unknown @4;
  failed @5;
}

struct PortTest {
  # One replica has used a port of another one, as a client of the API address would.
  node @0 :Text;  # The tested node.
  port @1 :UInt16;  # A port of the API or of the Ingress.
  error @2 :Text;  # Empty if the port has served. Otherwise, several tests in a row have failed.
}

struct CrashRow {
  number @0 :UInt32;  # Counts from 1 in each process.
  name @1 :Text;  # The path of an actor, or the name of a program.
  reason @2 :Text;  # Why it ended.
}

struct GetRaftReport {
  reply @0 :Mail.Reply(RaftReport);  # Needs no leader and no other node.
}

struct RaftReport {
  # Describes a node's log and its Raft group. The API serves it as a RaftStatus.
  node @0 :Text;  # The name of the node.
  id @1 :Mail.MemberId;  # Its member id.
  raft @2 :Raft.RaftStatus $Mail.optional;
  # Absent if the Raft actor did not answer. The other fields do not depend on it.
  logFirst @3 :Mail.LogIndex;  # The first entry on its disk.
  logLast @4 :Mail.LogIndex;  # The last entry on its disk.
  applied @5 :Mail.LogIndex;  # The last entry that reads on this node see.
  offered @6 :Mail.LogIndex $Mail.optional;  # The last entry of the snapshot that it would send.
  level @7 :LevelStatus $Mail.optional;  # Absent for a witness, which has no state.
  members @8 :List(ReportedMember);  # The members that it knows, sorted by name.
}

struct LevelStatus $Mail.cpp("cluster::LevelStatus") {
  level @0 :UInt32;  # The feature level of the cluster.
  held @1 :Bool;  # An administrator keeps it from rising.
  knownToAny @2 :Bool;  # The program of at least one member supports the next level.
  waitsFor @3 :List(Text);  # The members whose programs do not support it.
  strangers @4 :UInt64;  # The number of members of the Raft group that have no record.
}

struct ReportedMember {
  name @0 :Text;  # The name of the node.
  id @1 :Mail.MemberId;  # Its member id.
  zone @2 :Text;  # Its failure domain.
  lowestLevel @3 :UInt32;  # The lowest feature level that its program supports.
  highestLevel @4 :UInt32;  # The highest one.
  dead @5 :Bool;  # It was declared dead and has not returned.
  worker @6 :Bool;  # It has no replica.
}

struct ListActors {
  reply @0 :Mail.Reply(List(ActorRow));  # Answered at once.
  under @1 :Text;  # If it is not empty, only this path and those below it.
}

struct ActorRow {
  path @0 :Text;  # The path of the actor, which begins with the name of its node.
  kind @1 :Text;  # The name of its class.
  state @2 :Text;  # Whether it is running, restarting, degraded and so on.
  restarts @3 :UInt64;  # How often it was restarted.
  generation @4 :UInt64;  # How often it was started.
  mailboxDepth @5 :UInt64;  # The number of messages that wait.
  oldestMessage @6 :Mail.Duration;  # How long the first of them has waited.
  started @7 :Mail.WallTime;  # When the current incarnation has started.
  handled @8 :UInt64;  # The number of messages that it has handled.
  quarantined @9 :UInt64;  # The number of messages that were removed because they crashed it.
  lastCrash @10 :Text;  # The reason of its last crash.
  handling @11 :Text;  # The type of the message that it is handling.
  cpuTime @12 :Mail.Duration;  # Of its handlers and its threads.
  handlerTime @13 :Mail.Duration;  # The total time of its handlers.
  waitTime @14 :Mail.Duration;  # The total time that the handled messages have waited.
  lastDeath @15 :DeathRow $Mail.optional;  # Absent if it has not died.
}

struct DeathRow {
  generation @0 :UInt64;  # The generation that died.
  time @1 :Mail.WallTime;  # When it died.
  noticed @2 :Mail.Duration $Mail.optional;  # The time until its supervisor noticed that.
  started @3 :Mail.Duration $Mail.optional;  # The time until the actor had started again.
  working @4 :Mail.Duration $Mail.optional;  # The time until it did useful work, or was ready to.
  idle @5 :Bool;  # No message was waiting then.
}

struct KillActor {
  path @0 :Text;  # The path of the actor.
  reply @1 :Mail.Reply(Mail.Done);  # notFound if there is no such actor.
}

struct KillOwnProcess {
  reply @0 :Mail.Reply(Mail.Done);  # Answered shortly before the process ends.
}

struct PollTrace {
  poll @0 :Tap.Poll;  # The trace.
  reply @1 :Mail.Reply(Tap.Page);  # Answered at once.
}

struct SampleUsage {
  namespaces @0 :List(Text) $Mail.type("usage::Namespaces");  # An empty list asks for all.
  reply @1 :Mail.Reply(List(Mail.Entry(Text, Usage.PodSample)));
  # The samples, by the uid of the pod.
}

struct FaultRequest {
  # The sender has authorized the user. The receiver checks everything else.
  verb @0 :FaultVerb;  # What to do.
  fault @1 :Text;  # For create: the Fault as JSON.
  dryRun @2 :Bool;  # For create: only check the fault.
  name @3 :Text;  # Selects the fault with this name. Empty: any name.
  uid @4 :Text;  # For remove: the uid that the fault must have. Empty: any.
  labelSelector @5 :Text;  # Selects faults, as in a query.
  fieldSelector @6 :Text;  # Selects faults, as in a query.
  user @7 :Text;  # The user who asks.
  sender @8 :Text;  # The node from which the request has arrived. The receiver sets it.
  reply @9 :Mail.Reply(List(Text));  # The faults that were found, created or ended, as JSON.
}

enum FaultVerb {
  list @0;
  create @1;
  end @2;  # End the selected faults, and keep their records.
  remove @3;  # End the named fault, and forget it.
}
