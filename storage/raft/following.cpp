// The follower's side of replication. Messages are checked first; a message that contradicts itself
// or a committed entry is dropped.
#include <algorithm>

#include "storage/planted/marks.hpp"
#include "storage/planted/planted.hpp"
#include "storage/raft/raft_state.hpp"

namespace shoal::raft {

namespace {

// No log gets this long. A snapshot with a higher index is rejected, because arithmetic on it could
// overflow.
constexpr uint64_t index_limit = uint64_t{1} << 62;

void acknowledge(RaftState& core, MemberId to, LogIndex index) {
  Message reply = to_peer(core, MessageType::append_reply, to);
  reply.index = index;
  core.send_after_save.push_back(std::move(reply));
}

void refuse(RaftState& core, const Message& message) {
  Message reply = to_peer(core, MessageType::append_reply, message.from);
  reply.reject = true;
  reply.index = message.index;
  reply.hint = core.log.agreement(message.index, message.log_term);
  reply.log_term = core.log.term(reply.hint).value_or(Term{});
  core.send_now.push_back(std::move(reply));
}

void ask_for_snapshot(RaftState& core, const Message& message) {
  Message reply = to_peer(core, MessageType::append_reply, message.from);
  reply.reject = true;
  reply.index = message.index;
  core.send_now.push_back(std::move(reply));
}

// The log lacks an entry that this member has acknowledged, which only a rollback of its disk
// explains. The leader may still commit such entries, so those above its commit index count too.
void note_rollback(RaftState& core, const Message& heartbeat, bool lacks_commit) {
  const LogIndex acknowledged = std::max(heartbeat.commit, heartbeat.hint);
  const bool has_lost =
      acknowledged > core.log.last_index() || (lacks_commit && acknowledged >= heartbeat.index);
  if (!has_lost || core.lacks_lost_entries()) return;
  core.lost_up_to = acknowledged > heartbeat.index
                        ? LogPosition(heartbeat.term, acknowledged)
                        : LogPosition(heartbeat.log_term, heartbeat.index);
}

}  // namespace

void hear_leader(RaftState& core, MemberId leader) {
  if (core.role != Role::follower || core.leader != leader) {
    become_follower(core, core.term, leader);
  }
  core.election_elapsed = 0;
  core.leader_refused = false;
  core.fast_election.tries = 0;
  core.leaderless = 0;
  core.postponed_votes.clear();
}

bool well_formed(const Message& message) {
  LogIndex index = message.index;
  Term term = message.log_term;
  for (const Entry& entry : message.entries) {
    index = index.next();
    if (entry.index != index || entry.term < term || entry.term > message.term) return false;
    term = entry.term;
  }
  return true;
}

// This member has a complete log but has lost its state. It requests a snapshot, which the leader
// sends in addition to entries. The request or the snapshot may be lost, so the request is repeated
// until the snapshot arrives.
void ask_for_state(RaftState& core) {
  if (!core.log.wants_state() || !core.leader || --core.state_wait > 0) return;
  mark(planted::Mark::lost_state_requested);
  core.state_wait = core.election_ticks();
  Message reply = to_peer(core, MessageType::append_reply, core.leader);
  reply.reject = true;
  reply.hint = core.log.last_index();
  reply.log_term = core.log.last_term();
  core.send_now.push_back(std::move(reply));
}

void handle_append(RaftState& core, const Message& message) {
  hear_leader(core, message.from);
  if (!well_formed(message)) return;
  // The first membership of a group is not in its log, so a member that joined later must get it
  // from a snapshot. It requests one by rejecting index 0.
  if (core.membership().voters.empty()) return ask_for_snapshot(core, message);
  if (message.index < core.log.committed()) {
    return acknowledge(core, message.from, core.log.committed());
  }
  if (!core.log.matches(message.index, message.log_term)) return refuse(core, message);
  bool agrees = true;
  for (const Entry& entry : message.entries) {
    if (agrees && core.log.matches(entry.index, entry.term)) continue;
    agrees = false;
    append_to_log(core, entry);
  }
  const LogIndex last{message.index.value + message.entries.size()};
  core.log.commit_to(std::min(message.commit, last));
  if (message.context != no_acknowledgement) acknowledge(core, message.from, last);
}

// The disk of this member may have been rolled back, so the leader may be wrong about its log. Only
// a log that ends in the leader's term is known to be a prefix of the leader's log.
void handle_heartbeat(RaftState& core, const Message& message) {
  hear_leader(core, message.from);
  core.known_commit = std::max(core.known_commit, {message.log_term, message.index});
  if (core.log.last_term() == message.term)
    core.log.commit_to(std::min(message.commit, core.log.last_index()));
  const bool lacks_commit =
      message.index > core.log.committed() && !core.log.matches(message.index, message.log_term);
  note_rollback(core, message, lacks_commit);
  // The leader believes that this member has all committed entries, so it may send no append.
  if (lacks_commit && message.commit == message.index) refuse(core, message);
  Message reply = to_peer(core, MessageType::heartbeat_reply, message.from);
  reply.context = message.context;
  core.send_now.push_back(std::move(reply));
  follow_repeated_heartbeat(core, message);
}

void handle_snapshot(RaftState& core, const Message& message) {
  hear_leader(core, message.from);
  if (!message.snapshot) return;
  const SnapshotMeta& snapshot = *message.snapshot;
  if (snapshot.membership.voters.empty() || snapshot.membership_index > snapshot.index) return;
  if (snapshot.index.value >= index_limit) return;
  if (snapshot.index > core.log.committed()) {
    if (core.log.matches(snapshot.index, snapshot.term)) {
      core.log.commit_to(snapshot.index);
    } else {
      core.log.restore(snapshot);
      mark(planted::Mark::snapshot_after_membership_change,
           snapshot.membership_index < snapshot.index);
      const bool wrong = planted::on(planted::Bug::snapshot_index_as_configuration_index);
      core.history.adopt(wrong ? snapshot.index : snapshot.membership_index, snapshot.membership);
    }
  }
  if (core.log.can_adopt(snapshot)) core.log.adopt(snapshot);
  acknowledge(core, message.from, core.log.committed());
}

}  // namespace shoal::raft
