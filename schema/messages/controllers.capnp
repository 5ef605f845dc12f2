@0x98138992690303be;
# The actors of a controller: one for each shard, and one for each object that is being reconciled.

using Mail = import "mail.capnp";
using Log = import "log.capnp";
using Report = import "report.capnp";
$Mail.folder("actors/controllers/runner");
$Mail.namespace("controllers");
$Mail.includes(["actors/controllers/framework/admit.hpp"]);

struct ControllerMail $Mail.mailbox {
  changed @0 :Void;
  # The local replica or the placement of shards has changed. The message may be lost, merged or
  # repeated.
}

struct WorkloadMail $Mail.mailbox {
  reconcile @0 :Reconcile;  # Observe the object and decide what to write.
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
}

struct Reconciliation {
  about @0 :About;  # The object. Empty if it no longer exists.
  proposals @1 :List(Proposal);  # The transactions to propose.
  settled @2 :LastPlan;  # The results of the units that need no proposal.
  reports @3 :List(Report.Report);  # Events about the object.
  requeueAfter @4 :Mail.Duration $Mail.optional;  # Reconcile again after this time.
  times @5 :FactTimes;  # For the next reconciliation.
}

struct Proposal $Mail.cpp("controllers::Proposal") {
  why @0 :Text;  # Why the unit was planned.
  transaction @1 :Log.Transaction;  # Its writes and their preconditions.
  reports @2 :List(Report.Report);  # They become Events if the transaction is committed.
  target @3 :About;  # The object that the unit changes, if a report is about it.
}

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
