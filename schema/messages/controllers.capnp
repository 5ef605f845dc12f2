@0x98138992690303be;
# The actors of a controller: one for each shard, and one for each object that is being reconciled.

using Mail = import "mail.capnp";
using External = import "external.capnp";
using Log = import "log.capnp";
using Replica = import "replica.capnp";
using Report = import "report.capnp";
$Mail.folder("actors/controllers/runner");
$Mail.namespace("controllers");
$Mail.includes(["actors/controllers/decision/decision.hpp",
    "actors/controllers/framework/admit.hpp",
    "actors/controllers/framework/recorded_reads.hpp"]);

struct ControllerMail $Mail.mailbox {
  union {
    changed @0 :Void;
    # The local replica or the placement of shards has changed. The message may be lost, merged or
    # repeated.

    # The actor's own messages.
    pollShard @1 :Void;  # Make up for lost notifications, and stop idle workload actors.
    readMoreChanges @2 :ReadMoreChanges;  # Read changes without a notification.
    epochRaised @3 :EpochRaised;  # The attempt to take over the shard has ended.
    checkEpoch @4 :CheckEpoch;  # A pause during the takeover has ended.
    reconcileDue @5 :Void;  # The delay of an object in the work queue has ended.
    reconciled @6 :Reconciled;  # The answer to Reconcile.
    workloadNotStarted @7 :WorkloadNotStarted;  # The supervisor has refused a workload actor.
    unitEnded @8 :UnitEnded;  # The answer to the proposal of a unit.
    writeEvents @9 :Void;  # Write a batch of Events.
    startProxy @10 :Proxy;  # Try again to start the proxy of a program's actor.
    proxyStarted @11 :ProxyStarted;  # The supervisor's answer to that.
    publishReport @12 :Void;  # Update the ControllerReport of an external controller.
    webhookAnswered @13 :WebhookAnswered;  # A webhook has reviewed one of its Events.
    checkDeadlines @14 :Void;  # Abandon the reconciles on which the program is silent for too long.

    # Only for an external controller. The senders bound their number.
    programSent @15 :ProgramSent;  # The session has read messages.
    askProgram @16 :AskProgram;  # A workload actor begins a reconcile, or answers a read.
    syncProxy @17 :SyncProxy;  # Start or configure an actor, and accept its report or its end.
    proxyEnded @18 :ProxyEnded;  # Stop the actor of this proxy.
    passMessage @19 :PassMessage;  # Send a message to an actor of the program.
  }
}

struct ReadMoreChanges {
  endsPolling @0 :Bool;  # The shard has ignored notifications until now; see AdaptivePolling.
}

struct EpochRaised {
  round @0 :UInt64;  # Counts the actor's periods of hosting. Earlier ones are ignored.
  status @1 :Mail.Status;  # Why the outcome is not known.
  value @2 :Replica.Outcome;  # The outcome.
}

struct CheckEpoch {
  round @0 :UInt64;  # As in EpochRaised.
  committed @1 :Bool;  # The new epoch is committed, and the actor waits for its replica.
}

struct Reconciled {
  round @0 :UInt64;  # As in EpochRaised.
  object @1 :ObjectName;  # The primary object.
  status @2 :Mail.Status;  # Why there is no decision.
  value @3 :Reconciliation $Mail.type("std::shared_ptr<Reconciliation>");  # The decision.
}

struct WorkloadNotStarted {
  object @0 :ObjectName;  # The primary object of that actor.
}

struct ObjectName $Mail.cpp("controllers::ObjectName") {
  kind @0 :Kind;  # Its kind.
  namespace @1 :Text;  # Its namespace, if it has one.
  name @2 :Text;  # Its name.
}

struct Kind $Mail.handle("schema::KindPtr") { id @0 :UInt64; }

struct UnitEnded {
  unit @0 :UInt64;  # Counts the proposals of the actor.
  status @1 :Mail.Status;  # Why there is no outcome.
  value @2 :Replica.Outcome;  # The outcome.
}

struct Proxy {
  # Names an entry of the ActorTable. An entry that is replaced gets another `ref`.
  path @0 :Text;  # The path of the proxy, below the controller.
  ref @1 :Mail.Ref(ProxyMail);  # Its mailbox.
}

struct ProxyStarted {
  proxy @0 :Proxy;  # The proxy.
  status @1 :Mail.Status;  # Why it has not started.
}

struct ProgramSent {
  messages @0 :List(External.FromProgram);  # In their order. Late answers are ignored.
  reply @1 :Mail.Reply(Mail.Done);  # `bad_request`: the program has broken the protocol.
}

struct AskProgram {
  object @0 :ObjectName;  # The primary object.
  number @1 :UInt64;  # As in ProgramTask.
  message @2 :External.ToProgram;  # `reconcile`, whose id the shard sets, or `objects`.
  reply @3 :Mail.Reply(ProgramAnswer);  # The program's next message about this reconcile.
}

struct ProgramAnswer {
  read @0 :External.Read;  # The program wants to read more, unless it has decided.
  decision @1 :External.Decision $Mail.shared;  # Its decision.
}

struct SyncProxy {
  proxy @0 :Proxy;  # The sender.
  forceStart @1 :Bool;  # Do not wait until the previous actor with this path has ended.
  reply @2 :Mail.Reply(Mail.Done);
  # `not_found`: the proxy is no longer needed. `internal`: its actor has failed.
}

struct ProxyEnded {
  proxy @0 :Proxy;  # The sender.
}

struct PassMessage {
  proxy @0 :Proxy;  # The sender, which stands for the receiving actor.
  message @1 :MessageIn;  # As the proxy has received it.
}

struct WorkloadMail $Mail.mailbox {
  union {
    reconcile @0 :Reconcile;  # Observe the object and decide what to write.

    # The actor's own messages. It also sends itself a Reconcile that has come too early.
    continueReconcile @1 :ContinueReconcile;  # A pause of an external controller has ended.
    programAnswered @2 :ProgramAnswered;  # The answer to AskProgram.
    dropOutlines @3 :Void;  # The object has been idle for some time, so free its cache.
    caughtUp @4 :CaughtUp;  # The replica has caught up, because admission needs a current view.
    webhookAnswered @5 :WebhookAnswered;  # A webhook has reviewed a write of the plan.
  }
}

struct ContinueReconcile {
  number @0 :UInt64;  # Identifies the reconcile. A later one has a greater number.
  step @1 :ReconcileStep;  # The next step.
  read @2 :External.Read;  # For `serve`.
}

enum ReconcileStep {
  ask @0;  # Send the object to the program.
  serve @1;  # Answer a read of the program.
  accept @2;  # Check its decision.
  admit @3;  # Pass the writes through admission.
}

struct WebhookAnswered {
  number @0 :UInt64;  # As in ContinueReconcile. 0 for Events.
  review @1 :Text;  # The uid of the review.
  status @2 :Mail.Status;  # Why there is no response.
  value @3 :Data $Mail.type("std::string") $Mail.secret;  # The body of the response.
}

struct CaughtUp {
  number @0 :UInt64;  # As in ContinueReconcile.
  status @1 :Mail.Status;  # Why it has not.
}

struct ProgramAnswered {
  number @0 :UInt64;  # As in ContinueReconcile.
  status @1 :Mail.Status;  # Why there is no answer.
  value @2 :ProgramAnswer;  # The answer.
}

struct ProxyMail $Mail.mailbox {
  # The actor that stands for a long-lived actor of a program. The content of the first three
  # messages is also in the ActorTable, so they may be lost.
  union {
    configured @0 :Void;  # The desired config has changed.
    report @1 :External.ActorReport;  # The actor has sent a report.
    ended @2 :External.ActorEnded;  # The actor or its predecessor has ended.
    messageOut @3 :MessageOut;  # The actor has sent a message to another one.
    messageIn @4 :MessageIn;  # Another actor has sent a message to this one.
    pollProxy @5 :Void;  # A timer. It makes up for lost messages.
    proxySynced @6 :ProxySynced;  # The answer to SyncProxy.
  }
}

struct ProxySynced {
  pollsAgain @0 :Bool;  # The answer starts the timer of the next poll.
  status @1 :Mail.Status;  # See SyncProxy.
}

struct MessageOut {
  message @0 :External.ActorMessage $Mail.shared;  # As the program has sent it.
  receiver @1 :Mail.Ref(ProxyMail);  # Not set: there is no such actor.
}

struct MessageIn {
  sender @0 :Text;  # The path of the other actor, below the controller.
  message @1 :External.ActorMessage $Mail.shared;  # As the program has sent it.
}

struct Reconcile {
  atLeast @0 :Mail.Revision;  # The view must include everything up to this revision.
  last @1 :LastPlan;  # The result of the object's last plan.
  times @2 :FactTimes;  # The times after the last reconciliation.
  firstReconcile @3 :Bool;  # The object was not reconciled since this node hosts the shard.
  reply @4 :Mail.Reply(Reconciliation) $Mail.type("Reply<std::shared_ptr<Reconciliation>>");
  # The decision, after admission.
  leaderSince @5 :Mail.MonoTime $Mail.initial("MonoTime::min()");
  # The start of the period in which this node has known a leader without a long interruption.
  task @6 :ProgramTask $Mail.shared;  # Only for an external controller.
  podsMax @7 :UInt32;  # If the plan creates more pods, it is carried out without them.
}

struct ProgramTask {
  number @0 :UInt64;  # Grows with each reconcile of the shard, also across epochs.
  memory @1 :DecisionMemory $Mail.shared;  # From the last ProgramResult. Not set: it was empty.
  actors @2 :List(External.ActorState);  # The actors of the object with this name.
  actorsOwner @3 :Text;  # The uid of that object, which may have been replaced since.
}

struct Reconciliation {
  about @0 :About;  # The object. Empty if it no longer exists.
  proposals @1 :List(Proposal);  # The transactions to propose.
  settled @2 :LastPlan;  # The results of the units that need no proposal.
  reports @3 :List(Report.Report);  # Events about the object.
  requeueAfter @4 :Mail.Duration $Mail.optional;  # Reconcile again after this time.
  times @5 :FactTimes;  # For the next reconciliation.
  revision @6 :Mail.Revision;  # The revision of the view.
  reads @7 :List(RecordedRead);  # Empty unless the controller records its reads.
  program @8 :ProgramResult $Mail.optional;  # Only for an external controller.
  pods @9 :UInt32;  # The number of pods that the plan creates, or would have created.
}

struct RecordedRead $Mail.cpp("controllers::RecordedRead") {
  key @0 :Text;  # The key of an object, or the prefix of a list.
  selector @1 :Text;  # The label selector of a list.
}

struct ProgramResult {
  gone @0 :Bool;  # The object does not exist, so the program was not asked.
  decided @1 :Bool;  # The program has sent a decision without an error.
  failureReason @2 :Text;  # Why there is no decision; see FailingObject.
  failureMessage @3 :Text $Mail.secret;  # The reason as a sentence.
  actors @4 :List(External.DesiredActor);  # All actors that the object should have.
  actorsStart @5 :ActorsStart;  # When the new actors start.
  editsObject @6 :Bool;  # An explicit plan writes the object, and perhaps its spec.
  fights @7 :List(Fight);  # The fields that other managers keep changing.
  memory @8 :DecisionMemory $Mail.shared;  # For the next reconcile. Not set: it has not changed.
  lastProposalWaits @9 :Bool;  # It is proposed only when all others are committed.
  incomplete @10 :Bool;  # Writes of the decision were left for a later reconcile.
  metrics @11 :List(External.Metric);  # As in the decision.
  step @12 :LoopStep;  # For the detection of loops.
}

struct LoopStep {
  # The inputs and the writes of one reconcile; see LoopDetector. Keys are hashed.
  revision @0 :Mail.Revision;  # The revision of its view.
  inputs @1 :List(LoopInput);  # The objects that the program has received.
  actorStates @2 :UInt64;  # A hash of the reports and failures of its actors.
  decision @3 :UInt64;  # A hash of the decision, without timestamps of the current time.
  written @4 :List(UInt64);  # The keys of the written objects, sorted.
  writtenSpecs @5 :List(UInt64);  # Those to which another controller may react with a status.
  oldestChanged @6 :Mail.Revision;  # The least revision of a changed or deleted object, or 0.
  addsChildren @7 :Bool;  # It creates children, and deletes nothing.
}

struct LoopInput {
  key @0 :UInt64;  # The hash of the object's key.
  revision @1 :Mail.Revision;  # Its last change.
  controlled @2 :Bool;  # One of `writtenSpecs` controls it, and it is not the primary object.
}

struct DecisionMemory $Mail.cpp("decision::Memory") {
  histories @0 :List(Mail.Entry(Text, RepairHistory));  # By the key of the repaired object.
  settled @1 :List(UInt64);  # The hashes of configurations that would change nothing.
}

struct RepairHistory $Mail.cpp("decision::Memory::RepairHistory") {
  fight @0 :Fight;  # The field that the controller has changed back.
  version @1 :Text;  # The version of the object that was last repaired.
  repairs @2 :UInt32;  # The number of recent repairs.
  last @3 :Mail.WallTime;  # The time of the last one.
  unconfirmed @4 :Bool;  # It is not known yet whether that one was committed.
}

struct Fight $Mail.cpp("decision::Fight") {
  object @0 :Text;  # The kind and the name of the object with the field.
  field @1 :Text;  # The path of the field.
  manager @2 :Text;  # The other manager. Empty if it is unknown.
  removed @3 :Bool;  # The other manager removes the field.
}

enum ActorsStart {
  later @0;  # The finalizer is not committed yet. Its commit causes another reconcile.
  now @1;
  ifCommitted @2;  # An explicit plan may add a finalizer with any of its units.
}

struct Proposal $Mail.cpp("controllers::Proposal") {
  why @0 :Text;  # Why the unit was planned.
  transaction @1 :Log.Transaction;  # Its writes and their preconditions.
  reports @2 :List(Report.Report);  # They become Events if the transaction is committed.
  target @3 :About;  # The object that the unit changes, if a report is about it.
  audits @4 :List(PendingAudit);  # For the audit log, when the outcome is known.
}

struct PendingAudit $Mail.cpp("controllers::PendingAudit") {
  request @0 :AuditedRequest;  # The write, as a request of the controller's service account.
  trail @1 :AuditTrail;  # The notes of authorization and admission.
  httpIfOk @2 :Int32;  # The status code if the transaction is committed.
  response @3 :Text $Mail.secret;  # The written object as JSON, if the audit policy wants it.
}

struct AuditedRequest $Mail.handle("std::shared_ptr<const api::AuditedRequest>") { id @0 :UInt64; }
struct AuditTrail $Mail.handle("std::shared_ptr<api::AuditTrail>") { id @0 :UInt64; }

struct About $Mail.cpp("controllers::About") {
  apiVersion @0 :Text;  # The group and version of the object.
  kind @1 :Text;  # Its kind.
  namespace @2 :Text;  # Its namespace, if it has one.
  name @3 :Text;  # Its name.
  uid @4 :Text;  # Its uid.
}

struct LastPlan $Mail.cpp("controllers::LastPlan") {
  committed @0 :UInt32;  # The number of units that were committed.
  refused @1 :UInt32;  # The number of units that were refused.
  reasons @2 :List(Refused);  # The first of the refused units.
}

struct Refused $Mail.cpp("controllers::Refused") {
  why @0 :Text;  # Why the unit was planned.
  status @1 :Mail.Status;  # Why it was refused.
}

struct FactTimes $Mail.cpp("controllers::FactTimes") {
  # The times at which facts about an object became true, by the clock of this process.
  now @0 :Int64 $Mail.member("now_");  # The wall time of the last reconciliation.
  mono @1 :Int64 $Mail.member("mono_");  # Its monotonic time.
  firstReconcile @2 :Bool $Mail.member("first_reconcile_");  # It was the first one in this process.
  known @3 :List(Mail.Entry(Text, Mail.MonoTime)) $Mail.member("known_");
  # The facts of earlier reconciliations.
  nowKnown @4 :List(Mail.Entry(Text, Mail.MonoTime)) $Mail.member("now_known_");
  # The facts of the last one.
}
