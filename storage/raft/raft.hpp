#pragma once
// Raft as a pure state machine: the owner passes in events and carries out the Ready that it gets
// back. Raft has no clock, threads, sockets or disk. Ticks, a random seed and evidence that a
// member is dead are inputs. Not thread safe. The owner runs this loop:
//
//   Raft raft(config, start, reader);
//
//   // Inputs:
//   raft.step(message);         // a message arrived; decoded, from an authenticated sender
//   raft.tick();                // on every tick
//   raft.propose(bytes);        // returns the index and term of the new entry
//   raft.saved(token);          // a save is durable
//   raft.applied(index);        // the state machine has applied entries up to `index`
//
//   // After each input:
//   Ready ready = raft.take_ready();
//   announce(ready.soft_state);
//   repeat_and_answer(ready.repeated_heartbeats);  // then: raft.heard(peer)
//   writer.enqueue(ready.save);       // then: send(ready.send_after_save), raft.saved(token)
//   send(ready.send_now);             // does not wait for the writer
//   applier.enqueue(ready.apply);     // then: raft.applied(last)
//   answer(ready.read_states);        // each one after entries up to its index are applied
//   if (ready.wake) call raft.woken(ready.wake->id) after ready.wake->milliseconds;
//
// Several Readys may be in progress at the same time, but saves must complete in order, and so must
// applies. If `save` is empty and `send_after_save` is not, those messages wait for earlier saves.
// For a restart, storage must keep the hard state, the log, and the membership as of the applied
// index (membership_at()).

#include <memory>

#include "schema/base/random.hpp"
#include "schema/base/result.hpp"
#include "storage/raft/log_reader.hpp"
#include "storage/raft/types.hpp"

namespace shoal::raft {

struct Config {
  MemberId id;    // random; created together with the empty disk of this member
  Seed seed = 0;  // for random election timeouts
  // An election starts after [n, 2n) ticks without a leader, plus rank * n / 2.
  int election_ticks = 10;
  int heartbeat_ticks = 1;
  int election_rank = 0;  // 0: campaigns first; higher ranks wait longer; the maximum is 4
  bool pre_vote = true;
  bool check_quorum = true;
  // Size of the entries in one append; it always contains at least one.
  size_t append_bytes_max = 1 << 20;
  size_t inflight_max = 256;             // unacknowledged appends to one follower
  size_t inflight_bytes_max = 16 << 20;  // their size
  // Size of this leader's proposals that are not yet committed.
  size_t uncommitted_bytes_max = 64 << 20;
  // Size of the entries that are handed to the applier but not yet applied.
  size_t apply_bytes_max = 16 << 20;
  size_t cache_bytes_max = 8 << 20;  // size of the saved entries that are kept in memory
  size_t reads_max = 65536;          // reads that wait for a majority
  uint32_t evidence_step_ms = 4;  // delay of a fast election, times the voter's rank (evidence.cpp)
  uint32_t election_retry_ms = 10;  // a fast election repeats its requests after [n, 2n) ms
  // A save that takes this many ticks means that the disk hangs. A leader then gives up leadership,
  // and a follower does not campaign. A leader also gives up leadership if it has not committed a
  // waiting entry for twice as long. 0: these checks are off.
  int stall_ticks = 0;
  // The owner repeats and answers the heartbeats of an idle group (Ready::repeated_heartbeats).
  bool repeated_heartbeats = false;
};

// The content of storage when the node started. The first members of a new group all start with the
// same membership, which names them, at membership_index 0. A member that joins later starts
// without a membership and receives a snapshot first.
struct Start {
  HardState hard_state;
  // The last entry that the state machine has applied. If it is before the beginning of the log,
  // the state was lost or is an old copy. Such a member follows, votes and acknowledges entries,
  // but it cannot lead, and it requests a snapshot.
  LogIndex applied;
  // The membership as of membership_as_of; later changes are read from the log.
  Membership membership;
  // The index of the entry that introduced this membership; 0: the group's first one.
  LogIndex membership_index;
  LogIndex membership_as_of;  // usually the index of the last applied entry or of the snapshot
  // The state machine cannot apply this entry. The entry and all later ones are saved and
  // acknowledged but not applied, and this member becomes leader only if there has been no other
  // leader for a long time. 0: none.
  LogIndex held_at;
};

struct Proposed {
  LogIndex index;
  Term term;  // the proposal is committed if and only if the entry applied at `index` has this term
};

enum class ReplicaState : uint8_t { probe, replicate, snapshot };
struct PeerStatus {
  MemberId id;
  ReplicaState state = ReplicaState::probe;
  LogIndex match;
  LogIndex next;
  LogIndex pending_snapshot;
  size_t inflight = 0;
  bool recently_active = false;
  bool paused = false;
};

struct RaftStatus {
  MemberId id;
  MemberId leader;
  Role role = Role::follower;
  Term term;
  MemberId vote;
  LogIndex first;
  LogIndex last;
  LogIndex stable;
  LogIndex committed;
  LogIndex applied;
  Membership membership;
  LogIndex membership_index;
  MemberId transferee;
  LogIndex held_at;      // entries from this index on are not applied; 0: all entries are
  bool stalled = false;  // the disk or the state machine makes no progress
  // The state was lost; nothing is applied until a snapshot is installed.
  bool state_missing = false;
  size_t uncommitted_bytes = 0;  // leader only
  // Members whose control connections are closed and refuse a reconnect; sorted.
  std::vector<MemberId> refused;
  std::vector<PeerStatus> peers;  // leader only, sorted by id
};

struct RaftState;

class Raft {
 public:
  // `reader` must outlive this object. The constructor reads the log after start.membership_as_of
  // to find membership changes.
  Raft(const Config& config, const Start& start, const LogReader& reader);
  ~Raft();
  Raft(Raft&&) noexcept;

  // Inputs. Messages that contradict Raft's rules are dropped; they never cause a failure.
  void step(const Message& message);
  void tick();
  // Returns the number of ticks until a tick may have an effect, at least 1. The owner can sleep
  // until then and report the ticks in between all at once.
  int idle_ticks() const;

  // Only a leader accepts proposals; other members return Code::unavailable. So does a leader that
  // is transferring leadership. too_many_requests: uncommitted_bytes_max is reached.
  [[nodiscard]] Result<Proposed> propose(Bytes data);
  [[nodiscard]] Result<std::vector<Proposed>> propose_batch(std::vector<Bytes> data);
  // conflict: another change is in progress, or the joint state must be left first. invalid: the
  // change would leave no voters, or is not allowed for one of the members.
  [[nodiscard]] Result<Proposed> propose_conf_change(const ConfChange& change);

  // Requests a read index. Returns unavailable if no leader is known. `context` must be unique; it
  // identifies the answer in Ready::read_states. Each request gets an answer, which may be a
  // failure; if the leader does not answer within an election timeout, the request fails.
  [[nodiscard]] Status read_index(uint64_t context);

  // Transfers leadership. If this takes longer than an election timeout, the transfer is given up
  // and proposals are accepted again.
  [[nodiscard]] Status transfer_leadership(MemberId to);
  void campaign();  // starts an election as after an election timeout (for tests and operators)
  // A follower no longer knows its leader; its term and election timer stay the same.
  void forget_leader();

  // Reports of completed work, in order.
  void saved(SaveToken token);
  void applied(LogIndex index);
  void entries_loaded();  // see LogReader::prefetch()
  void release();         // the state machine can now apply the entry at which it was held

  // Reports about connections and snapshots.

  // Appends to `peer` may have been lost; the leader probes again.
  void report_unreachable(MemberId peer);
  void report_snapshot(MemberId peer, bool delivered);
  // The control connection to `peer` was closed and a reconnect was refused: `peer` is probably
  // dead. This evidence is valid until the connection is up again or `peer` is heard. If `peer` is
  // the leader, or the candidate that got this member's vote, this member now answers the vote
  // requests that it has postponed, and soon campaigns itself (evidence.cpp).
  void peer_link_refused(MemberId peer);
  // The control connection to `peer` is up. Followers need this report, because they do not hear
  // from each other and would otherwise treat a restarted voter as unable to vote.
  void peer_link_up(MemberId peer);
  // A repeated heartbeat (Ready::repeated_heartbeats) arrived: on a leader, `peer` answered it; on
  // a follower, the leader `peer` sent it. Must be called before the tick that ends the period in
  // which it arrived. The progress of a large message, which holds up the heartbeats, counts too.
  void heard(MemberId peer);
  // The time of Ready::wake has come; ids other than the latest one are ignored.
  void woken(uint64_t wake_id);
  // The disk or the state machine makes no progress. A leader transfers leadership or steps down at
  // once, and this member does not campaign until this is reset.
  void set_stalled(bool stalled);
  // The other members are this far away (distance.hpp). The election timeout grows by
  // `extra_ticks`, and a fast election waits a round trip for its answers.
  void set_distance(int extra_ticks, uint32_t round_trip_ms);

  bool has_ready() const;
  Ready take_ready();

  MemberId id() const;
  MemberId leader() const;  // 0: no leader is known
  bool is_leader() const;
  Term term() const;
  LogIndex committed() const;
  LogIndex held_at() const;
  LogIndex readable() const;  // entries up to here are committed and can be read through the reader
  // The newest membership in the log, also if its entry is not yet committed.
  const Membership& membership() const;
  // The membership in force at `index`, for snapshots and for Start. `index` must be at least
  // membership_as_of.
  SnapshotMeta membership_at(LogIndex index) const;
  bool promotable() const;
  RaftStatus status() const;

 private:
  std::unique_ptr<RaftState> core_;
};

}  // namespace shoal::raft
