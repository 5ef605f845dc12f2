#pragma once
// Types of the Raft module: entries, memberships, messages, and Ready, the actions that the owner
// must carry out. They are plain values; copies of an entry share its payload. Indexes count
// entries, sizes are in bytes, time is in ticks.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"

namespace shoal::raft {

enum class EntryKind : uint8_t {
  normal,       // data for the state machine; empty in the first entry of a leader's term
  conf_change,  // a membership change (config_change.hpp); takes effect when it is appended
};

struct Entry {
  Term term;
  LogIndex index;
  EntryKind kind = EntryKind::normal;
  Bytes data;
  bool operator==(const Entry&) const = default;
};

// The term and the index of an entry. A log is as new as the position of its last entry.
using LogPosition = std::pair<Term, LogIndex>;

// The state that must survive a crash, in addition to the log. The commit index may be outdated; it
// only makes a restart faster.
struct HardState {
  Term term;
  MemberId vote;
  LogIndex commit;
  // Set when the member notices that its disk was rolled back. A log that reaches this position has
  // all entries that the member has lost.
  LogPosition lost_up_to = {};
  bool operator==(const HardState&) const = default;
};

// The members of a group. All lists are sorted and without duplicates. The membership is joint if
// voters_outgoing is not empty; elections and commits then need a majority of both voter lists.
struct Membership {
  std::vector<MemberId> voters;
  std::vector<MemberId> voters_outgoing;
  std::vector<MemberId> learners;
  // Outgoing voters that become learners at the end of the joint state.
  std::vector<MemberId> learners_next;
  std::vector<MemberId> witnesses;  // voters that store only the log, apply nothing and never lead
  bool auto_leave = false;          // the leader ends the joint state automatically
  bool joint() const { return !voters_outgoing.empty(); }
  bool is_voter(MemberId id) const;  // in one of the two lists
  bool is_learner(MemberId id) const;
  bool is_witness(MemberId id) const;
  bool contains(MemberId id) const { return is_voter(id) || is_learner(id); }
  std::vector<MemberId> members() const;  // voters and learners, sorted
  bool operator==(const Membership&) const = default;
};

// The metadata of a snapshot. The content is transferred separately, in chunks, by the storage and
// transport layers.
struct SnapshotMeta {
  LogIndex index;  // the last entry that the snapshot contains
  Term term;       // the term of that entry
  Membership membership;
  // The index of the entry that introduced this membership, usually lower than `index`.
  LogIndex membership_index;
  bool operator==(const SnapshotMeta&) const = default;
};

enum class ChangeKind : uint8_t { add_voter, add_learner, remove, add_witness };
struct MemberChange {
  ChangeKind kind;
  MemberId id;
  bool operator==(const MemberChange&) const = default;
};

enum class Transition : uint8_t {
  automatic,       // one step if only one voter changes, otherwise joint with auto-leave
  joint_implicit,  // joint; the leader ends the joint state automatically
  joint_explicit,  // joint until a ConfChange without changes is proposed
};

// A membership change. Without any changes, it ends the joint state. `context` belongs to the
// proposer and has at most 4 KiB.
struct ConfChange {
  Transition transition = Transition::automatic;
  std::vector<MemberChange> changes;  // at most conf_changes_max
  Bytes context;
  bool operator==(const ConfChange&) const = default;
};

// The comments list the fields of Message that each type uses. `index` and `log_term` identify an
// entry, usually the one before `entries`.
enum class MessageType : uint8_t {
  pre_vote,  // the term that a vote would have; index, log_term: the sender's last entry; force
  // A rejected pre_vote_reply or vote_reply names a committed entry if the candidate lacks one:
  // commit is its index, and context its term.
  pre_vote_reply,  // if rejected: index, log_term: the voter's last entry
  vote,  // like pre_vote; context 1 also requests the entries that the candidate lacks after `hint`
  vote_reply,  // if rejected and entries were requested: index, log_term, entries
  append,      // index, log_term, entries, commit
  // index: the last acknowledged entry. If rejected: index: the refused one; hint, log_term: where
  // the logs may agree. Rejected with index 0: the sender needs a snapshot; if hint is set, it
  // needs only the state and has the log.
  append_reply,
  // index, log_term: the leader's last committed entry; hint: the highest entry that the receiver
  // has ever acknowledged to this leader, if it is above `commit`
  heartbeat,         // commit: at most the receiver's acknowledged entry; context: read round
  heartbeat_reply,   // context: the same read round
  snapshot,          // snapshot; its chunks were transferred before
  timeout_now,       // the receiver must campaign at once, because leadership is being transferred
  read_index,        // context; sent by a follower to its leader
  read_index_reply,  // context, index; if rejected: the read must be requested again
};
constexpr uint8_t message_types = 12;

struct Message {
  MessageType type = MessageType::append;
  MemberId from;
  MemberId to;
  Term term;
  LogIndex index;
  Term log_term;
  LogIndex commit;
  LogIndex hint;         // in a rejected append_reply: an index up to which the logs may agree
  uint64_t context = 0;  // heartbeat: read round; read_index: id of the request; vote: see above
  bool reject = false;
  bool force = false;  // in vote requests: the leader itself requested this election
  std::vector<Entry> entries;
  std::optional<SnapshotMeta> snapshot;
  bool operator==(const Message&) const = default;
};

enum class Role : uint8_t { follower, pre_candidate, candidate, leader };

struct SoftState {
  MemberId leader;  // 0: no leader is known
  Role role = Role::follower;
  bool operator==(const SoftState&) const = default;
};

// A heartbeat that repeats the previous one, and its answer. As long as a repeated heartbeat is
// part of Ready::repeated_heartbeats, the transport sends the heartbeat every heartbeat_ticks, or
// answers it, without calling Raft. It reports each one that arrives with Raft::heard().
struct RepeatedHeartbeat {
  MemberId leader;
  MemberId follower;
  Term term;
  LogIndex commit;
  uint64_t round = 0;  // read round
  Message heartbeat() const;
  Message answer() const;
  bool operator==(const RepeatedHeartbeat&) const = default;
};

// The answer to Raft::read_index(). The read may use the state machine once it has applied `index`.
struct ReadState {
  uint64_t context;
  LogIndex index;       // not valid if failed
  bool failed = false;  // the leader changed or is unknown; ask again with a new context
  bool operator==(const ReadState&) const = default;
};

// A request to call Raft::woken(id) after this time, which is shorter than a tick.
struct Wake {
  uint64_t id = 0;
  uint32_t milliseconds = 0;
  bool operator==(const Wake&) const = default;
};

// Identifies a Save. Tokens increase by one, and saves become durable in this order.
using SaveToken = uint64_t;

// The data that the storage layer must make durable, in this order:
// - The snapshot: install, flush and sync it. It replaces the log up to its index, or the whole log
//   if that does not contain the snapshot's last entry.
// - The entries. Entries in the log from the first one's index on are deleted.
// - The hard state.
struct Save {
  SaveToken token = 0;  // 0: nothing to save
  std::optional<SnapshotMeta> snapshot;
  std::vector<Entry> entries;
  std::optional<HardState> hard_state;
  bool empty() const { return token == 0; }
};

// The actions that the owner must carry out after an input, in the order of the fields.
struct Ready {
  std::optional<SoftState> soft_state;  // set if the leader or this member's role changed
  // Replaces all previous repeated heartbeats. Must take effect before any message is sent.
  std::optional<std::vector<RepeatedHeartbeat>> repeated_heartbeats;
  Save save;                      // pass it to the log writer; call saved(token) when it is durable
  std::vector<Message> send_now;  // may be sent at once, even before `save` is durable
  // May be sent only after `save` and all earlier saves are durable.
  std::vector<Message> send_after_save;
  // Committed and durable on this member; call applied(last index) when done.
  std::vector<Entry> apply;
  // Answers to reads; use them after applying entries up to their index.
  std::vector<ReadState> read_states;
  std::optional<Wake> wake;  // replaces the previous request
  bool empty() const {
    return !soft_state && !repeated_heartbeats && save.empty() && send_now.empty() &&
           send_after_save.empty() && apply.empty() && read_states.empty() && !wake;
  }
};

size_t entry_size(const Entry& entry);  // the size of an entry in all limits, with overhead

std::string_view to_string(Role role);
std::string_view to_string(MessageType type);
// For example "voters=(1 2)&&(1 2 3) learners=(4) auto-leave".
std::string to_string(const Membership& membership);

}  // namespace shoal::raft
