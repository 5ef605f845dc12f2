@0xa02ba163f3a02db2;
# The messages of the scheduler's actor.

using Mail = import "mail.capnp";
using Replica = import "replica.capnp";
$Mail.folder("actors/scheduler/runner");
$Mail.namespace("scheduler");
$Mail.includes(["actors/scheduler/model/explanation.hpp"]);

struct SchedulerMail $Mail.mailbox {
  union {
    changed @0 :Void;
    # The local replica or the placement of shards has changed. The message may be lost, merged or
    # repeated.
    explain @1 :Explain;  # Say why a pod has no node.

    # The actor's own messages.
    runRound @2 :Void;  # Read the changes, and schedule the pods that are due.
    epochRaised @3 :EpochRaised;  # The attempt to take over the shard has ended.
    proposalEnded @4 :ProposalEnded;  # A transaction of the current round has ended.
  }
}

struct EpochRaised {
  epoch @0 :UInt64;  # The new epoch of the shard.
  status @1 :Mail.Status;  # Why the outcome is not known.
  value @2 :Replica.Outcome;  # The outcome.
}

struct ProposalEnded {
  position @0 :UInt64;  # The position of the transaction in its round.
  status @1 :Mail.Status;  # Why the outcome is not known.
  value @2 :Replica.Outcome;  # The outcome.
}

struct Explain {
  namespace @0 :Text;  # The namespace of the pod.
  name @1 :Text;  # Its name.
  reply @2 :Mail.Reply(Explanation);  # notFound if the pod does not wait in this scheduler.
}

struct Explanation $Mail.cpp("scheduler::Explanation") {
  message @0 :Text;  # The message of the condition PodScheduled.
  nodes @1 :List(NodeReasons);  # Some of the nodes that were refused, sorted by name.
  attempts @2 :UInt32;  # How often the scheduler has tried.
  nextAttempt @3 :Mail.WallTime;  # The earliest time of the next attempt.
}

struct NodeReasons $Mail.cpp("scheduler::NodeReasons") {
  node @0 :Text;  # The name of the node.
  reasons @1 :List(Text);  # Why it does not fit, such as "Insufficient cpu".
  detail @2 :Text;  # More details than the message has, such as the taint.
}
