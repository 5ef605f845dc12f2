// Repeated heartbeats: heartbeats of an idle group. When a follower has everything that the leader
// has, each heartbeat and its answer are the same as before, so the transport can repeat them
// without calling Raft. A repeated heartbeat never changes anything: its read round is already
// confirmed, and its commit index is already known. Before a member votes, appends or starts a read
// round, the repeated heartbeats are withdrawn. A repeated heartbeat only shows that the other
// member is alive, as of the time of the report.
#include <algorithm>

#include "storage/raft/raft_state.hpp"

namespace shoal::raft {

namespace {

bool all_committed(const RaftState& core) {
  return core.log.committed() == core.log.last_index();
}

// True if the follower has all entries, knows that they are committed, and has confirmed this in
// its answer to a heartbeat.
bool lacks_nothing(const RaftState& core, const Progress& peer) {
  const LogIndex last = core.log.last_index();
  return peer.state == ReplicaState::replicate && peer.match == last && peer.idle_at == last &&
         !peer.can_learn_commit(core.log.committed()) && peer.acked_round == core.reads.round;
}

bool leads_at_rest(const RaftState& core) {
  // The stall check for a hanging disk needs ticks.
  const bool saved = core.saved_token == core.last_token;
  return core.config.repeated_heartbeats && core.is_leader() && all_committed(core) && saved &&
         !core.transferee && core.reads.pending.empty() && core.reads.postponed.empty();
}

bool stands(const RaftState& core, const RepeatedHeartbeat& repeated) {
  if (repeated.term != core.term || repeated.commit != core.log.committed() || !all_committed(core))
    return false;
  if (repeated.leader != core.config.id)
    return core.role == Role::follower && core.leader == repeated.leader && !core.leader_refused;
  const auto peer = core.peers.find(repeated.follower);
  return leads_at_rest(core) && repeated.round == core.reads.round && peer != core.peers.end() &&
         lacks_nothing(core, peer->second);
}

}  // namespace

bool has_repeated_heartbeat(const RaftState& core, MemberId peer) {
  return std::any_of(core.repeated_heartbeats.begin(), core.repeated_heartbeats.end(),
                     [&](const RepeatedHeartbeat& repeated) { return repeated.follower == peer; });
}

bool all_heartbeats_repeated(const RaftState& core) {
  return leads_at_rest(core) && core.repeated_heartbeats.size() == core.peers.size();
}

// Called only when a heartbeat is due, so that a busy group does not start and stop repeated
// heartbeats all the time.
void begin_repeated_heartbeat(RaftState& core, MemberId id, const Progress& peer) {
  if (!leads_at_rest(core) || !lacks_nothing(core, peer)) return;
  core.repeated_heartbeats.push_back(
      {core.config.id, id, core.term, core.log.committed(), core.reads.round});
}

void follow_repeated_heartbeat(RaftState& core, const Message& heartbeat) {
  if (!core.config.repeated_heartbeats) return;
  const RepeatedHeartbeat repeated{heartbeat.from, core.config.id, core.term, heartbeat.commit,
                                   heartbeat.context};
  core.repeated_heartbeats.clear();
  if (stands(core, repeated)) core.repeated_heartbeats.push_back(repeated);
}

bool repeated_heartbeats_changed(const RaftState& core) {
  return core.repeated_heartbeats != core.announced_heartbeats ||
         !std::all_of(core.repeated_heartbeats.begin(), core.repeated_heartbeats.end(),
                      [&](const RepeatedHeartbeat& repeated) { return stands(core, repeated); });
}

void announce_repeated_heartbeats(RaftState& core, Ready& ready) {
  std::erase_if(core.repeated_heartbeats,
                [&](const RepeatedHeartbeat& repeated) { return !stands(core, repeated); });
  if (core.repeated_heartbeats != core.announced_heartbeats)
    ready.repeated_heartbeats = core.announced_heartbeats = core.repeated_heartbeats;
}

void hear_repeated_heartbeat(RaftState& core, MemberId peer) {
  if (core.is_leader()) {
    auto it = core.peers.find(peer);
    if (it != core.peers.end()) it->second.recently_active = true;
  } else if (core.role == Role::follower && core.leader == peer) {
    hear_leader(core, peer);
  }
  core.refused.erase(peer);
}

}  // namespace shoal::raft
