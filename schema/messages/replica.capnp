@0xa739d8fb6e0621df;
# The actors of a replica: Raft, the proposer and the scrubber.

using Mail = import "mail.capnp";
using Log = import "log.capnp";
using Raft = import "raft.capnp";
$Mail.folder("storage/replica");
$Mail.namespace("replica");
$Mail.includes(["storage/store/outcome.hpp"]);

struct RaftMail $Mail.mailbox {
  # For the actor that takes part in the Raft group. On a worker, the upstream actor takes its
  # place.
  union {
    peerMessage @0 :PeerMessage;  # A message from another member.
    submit @1 :Submit;
    # Append transactions to the log. A member that is not the leader drops them.
    readIndex @2 :ReadIndex;  # Find out what a read that begins now must see.
    changeMembers @3 :ChangeMembers;  # Add, promote or remove members.
    transferLeadership @4 :TransferLeadership;  # Make another voter the leader.
    getStatus @5 :GetStatus;  # Report the state of the log and of the group.
    peerRefused @6 :PeerRefused;
    # The control connection to a member was closed, and an immediate reconnect was refused.
    peerReached @7 :PeerReached;
    # The control connection to a member is up, for the first time or again.
    peerUnreachable @8 :PeerUnreachable;  # Messages to a member may have been lost.
    snapshotReport @9 :SnapshotReport;  # The transfer of a snapshot to a member has ended.
    stalled @10 :Stalled;  # The disk has stopped working, or works again.

    # The actor's own messages.
    logOpened @11 :LogOpened;  # The disk is open, so Raft can begin.
    tick @12 :Tick;  # Raft has something to do at this time.
    electionTimer @13 :ElectionTimer;  # A wait of a fast election has ended.
    logSaved @14 :LogSaved;  # A write of the log has ended.
    entriesApplied @15 :EntriesApplied;  # The state machine has applied entries.
    pageLoaded @16 :PageLoaded;  # Old entries were read from the disk, for a follower.
    skipSought @17 :SkipSought;  # A held replica has searched the log for a skip record.
    peerBusy @18 :PeerBusy;  # A large message to or from a member holds up the heartbeats.
  }
}

struct PeerMessage {
  message @0 :Raft.Message;  # The connection has authenticated its sender.
}

struct Submit {
  # There is no reply. The proposer gets the outcomes when its own replica applies the transactions,
  # and sends the same bytes again if they do not arrive.
  transactions @0 :List(Data);  # Each is an encoded Transaction of log.capnp.
}

struct ReadIndex {
  reply @0 :Mail.Reply(Mail.LogIndex);
  # The index that a replica must have applied before it answers the read.
}

struct ChangeMembers {
  change @0 :Raft.ConfChange;  # The members to add and to remove.
  reply @1 :Mail.Reply(Mail.Done);  # Answered when the change is in the log. It takes effect then.
}

struct TransferLeadership {
  to @0 :Mail.MemberId;  # The next leader.
  reply @1 :Mail.Reply(Mail.Done);  # An error if the transfer is refused.
}

struct GetStatus {
  reply @0 :Mail.Reply(Raft.RaftStatus);  # Answered at once.
}

struct PeerRefused {
  peer @0 :Mail.MemberId;  # The member whose process has probably ended.
}

struct PeerBusy {
  peer @0 :Mail.MemberId;  # The member that has just sent or received a part of the message.
  incoming @1 :Bool;  # The member has sent it.
}

struct PeerReached {
  peer @0 :Mail.MemberId;  # The member that is connected.
}

struct PeerUnreachable {
  peer @0 :Mail.MemberId;  # The member that may have missed messages.
}

struct SnapshotReport {
  peer @0 :Mail.MemberId;  # The receiver of the snapshot.
  delivered @1 :Bool;  # All parts have arrived, and Raft's own message was sent after them.
}

struct Stalled {
  stalled @0 :Bool;  # The disk makes no progress or has no free space.
}

struct LogOpened {
  status @0 :Mail.Status;  # Why the log cannot be opened.
  instance @1 :RaftHandle;  # Raft, in the state that the disk contains.
  applied @2 :Mail.LogIndex;  # The last entry that the state machine has applied.
  membershipAsOf @3 :Mail.LogIndex;  # The membership of earlier entries is not known.
}

struct RaftHandle $Mail.handle("std::shared_ptr<raft::Raft>") { id @0 :UInt64; }

struct Tick {
  number @0 :UInt64;  # Counts the timers. Only the newest one has an effect.
}

struct ElectionTimer {
  id @0 :UInt64;  # The id of the raft::Wake.
}

struct LogSaved {
  save @0 :UInt64;  # The raft::SaveToken of the write.
  began @1 :Mail.MonoTime;  # When it was passed to the disk.
  status @2 :Mail.Status;  # An error ends the actor.
}

struct EntriesApplied {
  index @0 :Mail.LogIndex;  # The last of the entries.
  began @1 :Mail.MonoTime;  # When they were passed to the state machine.
}

struct PageLoaded {
  from @0 :Mail.LogIndex;  # The first index that was requested.
  entries @1 :List(Raft.Entry);  # Empty if they were compacted or cannot be read.
}

struct SkipSought {
  found @0 :Bool;  # There is such a record, so the replica can continue.
}

struct ProposerMail $Mail.mailbox {
  # For the actor that keeps this node's transactions until their results are known.
  union {
    propose @0 :Propose;  # Replicate a transaction.
    outcomes @1 :Outcomes;  # This node's replica has applied transactions.
    leaderChanged @2 :LeaderChanged;  # Send everything that has no result to the new leader.

    # The actor's own messages.
    submitGathered @3 :Void;  # Send the transactions since the last such message to the leader.
    checkTimeouts @4 :Void;  # Repeat overdue transactions, and give up those that have expired.
  }
}

struct Propose {
  transaction @0 :Log.Transaction;  # The proposer sets its origin and its sequence number.
  timeout @1 :Mail.Duration $Mail.initial("std::chrono::seconds(30)");
  # After this time, the answer is `timeout`: the result is not known.
  reply @2 :Mail.Reply(Outcome);  # Answered once, also after a failover.
}

struct Outcomes {
  all @0 :List(TransactionOutcome) $Mail.shared;  # Those of other origins are ignored.
}

struct LeaderChanged {
  leader @0 :Mail.MemberId;  # 0: no leader is known.
  term @1 :Mail.Term;  # The current term.
  self @2 :Bool;  # This member is the leader.
}

struct Outcome $Mail.cpp("store::Outcome") {
  refusal @0 :UInt8;  # Why the transaction was refused (store::Refusal). 0: it was committed.
  part @1 :UInt32;  # The index of the precondition, write or record that refused it.
  have @2 :UInt64;  # The value that the precondition has found.
  first @3 :UInt64;  # The revision of the first write.
  last @4 :UInt64;  # The revision of the last write.
  digest @5 :UInt64;  # The hash of the transaction that had this outcome. 0: none was tried.
}

struct TransactionOutcome $Mail.cpp("store::TransactionOutcome") {
  origin @0 :Origin;  # The proposer. Empty if the transaction was malformed.
  sequence @1 :UInt64;  # Its number within the origin.
  outcome @2 :Outcome;  # Its result.
  repeated @3 :Bool;  # This is the outcome of an earlier proposal; nothing was applied now.
  remembered @4 :Bool;  # The outcome was recorded now, under its origin.
}

struct Origin $Mail.cpp("log::Origin") {
  name @0 :Text;  # "shard/NAME" or "node/NAME".
  instance @1 :UInt64;  # The shard's epoch, or the start time of the node's process.
}

struct ScrubMail $Mail.mailbox {
  union {
    beginScrub @0 :Void;  # Begin to verify the stored data, unless a pass is in progress.

    # The actor's own messages.
    continueScrub @1 :Void;  # The pause before the next step has ended.
    scrubbed @2 :Scrubbed;  # A step has ended.
  }
}

struct Scrubbed {
  status @0 :Mail.Status;  # The damage that the step has found.
  bytes @1 :UInt64;  # How much it has read.
}
