#pragma once
// RaftState: the internal state of Raft, and functions that change it. Private to storage/raft.
// They are free functions on one struct, so that each .cpp file can contain one topic of the Raft
// paper.

#include <map>
#include <set>

#include "schema/base/random.hpp"
#include "storage/raft/config_change.hpp"
#include "storage/raft/log.hpp"
#include "storage/raft/membership_history.hpp"
#include "storage/raft/progress.hpp"
#include "storage/raft/quorum.hpp"
#include "storage/raft/read_index.hpp"

namespace shoal::raft {

enum class Election : uint8_t {
  // After an election timeout or on evidence of the leader's death; asks for pre-votes first.
  ordinary,
  handover,  // requested by the leader: skips pre-votes, and voters do not defend the leader
  catch_up,  // a majority answers, but some voters have newer logs: requests their entries
};

// Controls a fast election, which does not wait for the election timeout: either there is evidence
// that the leader is dead, or the votes were split (see evidence.cpp).
struct FastElection {
  int tries = 0;           // attempts left; 0: no fast election is in progress
  int tries_made = 0;      // attempts made so far; the pauses between them grow
  int waits = 0;           // wake-ups since this candidacy began
  uint64_t last_wake = 0;  // the id of the latest requested wake-up; older ones are ignored
  std::optional<Wake> wake_request;
  Term yielded;    // the term of the pre-vote for which this member last gave way
  int yields = 0;  // how often it gave way in that term
};

// Lengthens the election timeout while elections repeat (election.cpp).
struct ElectionBackoff {
  Term term;           // the last term that was considered
  int elections = 0;   // recent elections that a longer timeout might have avoided
  int calm_ticks = 0;  // since `elections` was last raised or lowered by time
};

struct RaftState {
  RaftState(const Config& config, const Start& start, const LogReader& reader);

  Config config;
  Random random;
  Log log;
  MembershipHistory history;

  Term term;
  MemberId vote;
  Role role = Role::follower;
  MemberId leader;
  bool vote_fresh = false;  // the vote went to a candidate that has not yet been heard as leader
  std::map<MemberId, bool> votes;
  // The newest entry that another member has reported as committed. This log may lack it.
  LogPosition known_commit;
  LogPosition lost_up_to;        // see HardState
  bool election_forced = false;  // this candidacy was requested by the leader (Election::handover)
  // The leader's control connection was closed and a reconnect was refused.
  bool leader_refused = false;
  // All members that have refused a reconnect. A member is removed when it is heard again.
  std::set<MemberId> refused;
  // Vote requests whose answer is postponed; at most one for each voter.
  std::map<MemberId, Message> postponed_votes;
  FastElection fast_election;
  ElectionBackoff backoff;
  std::set<MemberId> newer;  // voters that rejected this candidacy because their log is newer
  // This candidacy requests missing entries from those voters (catch_up.cpp).
  bool catching_up = false;
  int leaderless = 0;         // ticks since a leader was last known
  bool stalled = false;       // set by the owner (Raft::set_stalled)
  bool save_stalled = false;  // a save is taking longer than stall_ticks
  int save_age = 0;    // ticks since the last completed save, while another one is in progress
  int state_wait = 0;  // ticks until a member without a state requests a snapshot again

  // In ticks. On a leader, election_elapsed counts towards the next check that a majority is
  // active.
  int election_elapsed = 0;
  int heartbeat_elapsed = 0;
  int election_timeout = 0;
  // Set by the owner (Raft::set_distance). The extra ticks are neither randomized nor doubled by
  // the backoff, so they delay a failover only once.
  int extra_ticks = 0;
  uint32_t round_trip_ms = 0;

  // Leader only.
  std::map<MemberId, Progress> peers;  // every other member
  // Removed members; they receive no entries until the removal is committed (reconfigure.cpp).
  std::map<MemberId, Progress> departing;
  MemberId transferee;
  size_t uncommitted_bytes = 0;
  int commit_age = 0;  // ticks since the last commit, while entries are waiting to be committed
  bool append_wanted = false;  // entries or a commit index must be sent when take_ready() is called
  Reads reads;

  // Heartbeats that are repeated without Raft: on a leader one for each idle follower, on a
  // follower at most one, from its leader (repeated_heartbeat.cpp).
  std::vector<RepeatedHeartbeat> repeated_heartbeats;
  std::vector<RepeatedHeartbeat> announced_heartbeats;

  // Output, emptied by take_ready().
  std::vector<Message> send_now;
  std::vector<Message> send_after_save;
  std::vector<ReadState> read_states;
  SoftState announced;
  HardState handed_out;  // the hard state of the newest Save
  SaveToken last_token = 0;
  SaveToken saved_token = 0;
  // This member's vote for itself counts once the save that contains it is durable.
  bool own_vote_pending = false;
  SaveToken own_vote_token = 0;  // the token of that save; 0: not handed out yet

  const Membership& membership() const { return history.newest().membership; }
  int election_ticks() const { return config.election_ticks + extra_ticks; }
  bool is_leader() const { return role == Role::leader; }
  HardState hard_state() const { return {term, vote, log.committed(), lost_up_to}; }
  // True from the evidence of a rollback until the log has the lost entries again.
  bool lacks_lost_entries() const {
    return LogPosition(log.last_term(), log.last_index()) < lost_up_to;
  }
};

// election.cpp
void become_follower(RaftState& core, Term term, MemberId leader);
void lose_leader(RaftState& core);
void become_leader(RaftState& core);
void campaign(RaftState& core, Election kind);
void handle_vote_request(RaftState& core, const Message& message);
void handle_vote_reply(RaftState& core, const Message& message);
void ask_again(RaftState& core);  // repeats the requests to voters that have not granted their vote
void recount_votes(RaftState& core);  // to be called when more is known about the voters
void count_own_vote(RaftState& core);
bool promotable(const RaftState& core);
void count_elections(RaftState& core);      // called on each tick
int timeout_factor(const RaftState& core);  // 1, or up to 8 while elections repeat
int campaign_ticks(const RaftState& core);  // how long this member waits for a leader
int answer_ticks(const RaftState& core);    // how long this member waits for the answers of others
// Returns true if vote requests must be refused because a leader is active.
bool defends_leader(const RaftState& core);
// Returns true if a pre-vote request must wait because the current election may still succeed.
bool defends_candidate(const RaftState& core, MemberId requester);

// catch_up.cpp
constexpr uint64_t entries_wanted = 1;  // the context of a vote request that also requests entries
void refuse_for_log(RaftState& core, const Message& question, Message& reply);
void note_commit_of_voter(RaftState& core, const Message& message);  // for a message of any term
// Returns true if this reply must not count as a rejection.
bool refused_for_log(RaftState& core, const Message& reply);
bool should_catch_up(const RaftState& core);
void adopt_newer_log(RaftState& core, const Message& reply);

// evidence.cpp
void note_refused(RaftState& core, MemberId peer);
void note_reached(RaftState& core, MemberId peer);
void note_heard(RaftState& core, const Message& message);
void postpone_vote(RaftState& core, const Message& question);
void answer_postponed_votes(RaftState& core);  // once this member no longer defends the leader
void woken(RaftState& core);
void note_outdated_candidate(RaftState& core,
                             const Message& question);  // this member rejected the request
void note_split(RaftState& core);  // this candidacy lost, or another candidate got votes
// This member granted the pre-vote: the sender should campaign first.
void yield_to_candidate(RaftState& core, const Message& pre_vote);
// This member granted the vote, and gives the candidate time to win.
void wait_for_winner(RaftState& core);
// leadership.cpp
void tick_leader(RaftState& core);
void transfer_to(RaftState& core, MemberId to);
void maybe_finish_transfer(RaftState& core, MemberId peer);
void hand_over(RaftState& core);  // to the best voter; steps down even if there is none
void handle_timeout_now(RaftState& core, const Message& message);
bool may_lead(const RaftState& core, MemberId id);
void watch_saves(RaftState& core);  // called on each tick

// replication.cpp
enum class Empty : uint8_t { no, commit_only, yes, even_when_full };
// The context of an append that only announces the commit index. A follower that accepts it does
// not answer, because it acknowledges the same position in its answer to the entries.
inline constexpr uint64_t no_acknowledgement = 1;
bool send_append(RaftState& core, MemberId to, Empty empty);
void broadcast_append(RaftState& core);
void send_heartbeat(RaftState& core, MemberId to, const Progress& peer);
void broadcast_heartbeat(RaftState& core);
LogIndex append_as_leader(RaftState& core, EntryKind kind, Bytes data);
void maybe_commit(RaftState& core);
void handle_append_reply(RaftState& core, const Message& message);
void handle_heartbeat_reply(RaftState& core, const Message& message);

// following.cpp
void hear_leader(RaftState& core, MemberId leader);
// Returns true if the entries are consecutive and their terms never decrease.
bool well_formed(const Message& message);
void handle_append(RaftState& core, const Message& message);
void handle_heartbeat(RaftState& core, const Message& message);
void handle_snapshot(RaftState& core, const Message& message);
void ask_for_state(RaftState& core);  // called on each tick

// reconfigure.cpp
Result<Proposed> change_as_leader(RaftState& core, const ConfChange& change);
void membership_committed(RaftState& core);
// The only way to append, so that the membership always follows the log.
void append_to_log(RaftState& core, Entry entry);
// Only for a planted bug.
void note_changes_late(RaftState& core, const std::vector<Entry>& applied);

// read_index.cpp
Status ask_read(RaftState& core, uint64_t context);
void handle_read_index(RaftState& core, const Message& message);
void handle_read_reply(RaftState& core, const Message& message);
// With `again`, starts a round even if others are in progress, because they may be lost.
void start_read_round(RaftState& core, bool again);
void confirm_reads(RaftState& core);
void release_postponed_reads(RaftState& core);
void fail_reads(RaftState& core);
void tick_reads(RaftState& core);

// repeated_heartbeat.cpp
bool has_repeated_heartbeat(const RaftState& core, MemberId peer);
// Returns true if the transport repeats all heartbeats of this leader.
bool all_heartbeats_repeated(const RaftState& core);
void begin_repeated_heartbeat(RaftState& core, MemberId id, const Progress& peer);
// To be called after the heartbeat was answered.
void follow_repeated_heartbeat(RaftState& core, const Message& heartbeat);
bool repeated_heartbeats_changed(const RaftState& core);
void announce_repeated_heartbeats(RaftState& core, Ready& ready);
void hear_repeated_heartbeat(RaftState& core, MemberId peer);

// raft.cpp
void receive(RaftState& core, const Message& message);

// raft_state.cpp
Message to_peer(const RaftState& core, MessageType type, MemberId to);
void load_memberships(RaftState& core, LogIndex after);

}  // namespace shoal::raft
