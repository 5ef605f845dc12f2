@0xa02ba163f3a02db2;
# The messages of the scheduler's actor.

using Mail = import "mail.capnp";
using Replica = import "replica.capnp";
$Mail.folder("actors/scheduler/runner");
$Mail.namespace("scheduler");

struct SchedulerMail $Mail.mailbox {
  union {
    changed @0 :Void;
    # The local replica or the placement of shards has changed. The message may be lost, merged or
    # repeated.

    # The actor's own messages.
    runRound @1 :Void;  # Read the changes, and schedule the pods that are due.
    epochRaised @2 :EpochRaised;  # The attempt to take over the shard has ended.
    proposalEnded @3 :ProposalEnded;  # A transaction of the current round has ended.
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
