#pragma once
// The interfaces that the Raft actor uses: the disk of the log, the state machine, and the network.
// Disk and state machine outlive the actor's incarnations and work on their own executors, in
// order. Each call contains the generation of the incarnation. open() ends the previous generation:
// its remaining jobs either finish before open() answers, or do nothing.

#include <functional>
#include <string>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "storage/raft/log_reader.hpp"
#include "storage/raft/raft.hpp"

namespace shoal::replica {

struct LeaderChanged;

// Callbacks run on the executor, so they must not use the state of the actor.
class LogDisk {
 public:
  virtual ~LogDisk() = default;
  // Returns what is on the disk after all earlier writes have finished or were dropped. The applied
  // index and the membership come from the state machine.
  virtual void open(uint64_t generation, std::function<void(Result<raft::Start>)> done) = 0;
  // Makes one Save durable. An error is final: all later writes fail, too.
  virtual void write(uint64_t generation, raft::Save save, std::function<void(Status)> done) = 0;
  // Returns true if all parts of this snapshot were received; only then may Raft get its message.
  // No other snapshot replaces it before the next claim, or before a write() has taken it.
  virtual bool claim_snapshot(const raft::SnapshotMeta& meta) = 0;
  // For Raft, to read saved entries. Thread safe.
  virtual const raft::LogReader& reader() const = 0;
};

class StateMachine {
 public:
  virtual ~StateMachine() = default;
  // Called after an incarnation has read the log. `membership` is the one at the applied index, so
  // that a snapshot can be offered before new entries are applied.
  virtual void began(uint64_t generation, raft::SnapshotMeta membership) = 0;
  // Applies entries in order and returns the last index. `membership` is the one at that index; it
  // is saved for the next start.
  virtual void apply(uint64_t generation, std::vector<raft::Entry> entries,
                     raft::SnapshotMeta membership, std::function<void(LogIndex)> done) = 0;
  // For a replica that is held before an entry (raft::Start::held_at). Searches the later entries,
  // up to `readable`, for a record that skips this entry. If there is one, the entry will be
  // skipped, and the replica is not held any more.
  virtual void seek_skip(uint64_t generation, LogIndex readable,
                         std::function<void(bool found)> done) = 0;
};

// Sends messages to other members. The cluster layer knows the node and the connection of each
// member.
class PeerSender {
 public:
  virtual ~PeerSender() = default;
  virtual void send(const raft::Message& message) = 0;
  // Lets the transport repeat and answer these heartbeats, instead of all previous ones, until
  // `until` (heartbeat_repeater.hpp).
  virtual void set_repeated_heartbeats(std::vector<raft::RepeatedHeartbeat> repeated_heartbeats,
                                       MonoTime until) = 0;
  virtual void renew_repeated_heartbeats(MonoTime until) = 0;
  virtual MonoTime heard(MemberId peer) const = 0;            // MonoTime::min(): not yet
  virtual Duration round_trip(MemberId) const { return {}; }  // zero: not known, or very short
};

// Sends transactions to the current leader, which may be this node itself. Thread safe; nothing
// blocks.
class LeaderRoute {
 public:
  virtual ~LeaderRoute() = default;
  // Sends encoded transactions to the leader. Returns false if they cannot be sent now.
  virtual bool submit(std::vector<Bytes> transactions) = 0;
  // Called by the Raft actor, before it informs the proposer.
  virtual void leader_changed(const LeaderChanged& change) = 0;
};

}  // namespace shoal::replica
