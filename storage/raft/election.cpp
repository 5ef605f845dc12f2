// Elections: when a member campaigns, whether it grants its vote, and how votes are counted.
#include <algorithm>

#include "schema/base/check.hpp"
#include "storage/raft/raft_state.hpp"

namespace shoal::raft {

namespace {

constexpr int election_rank_max = 4;
constexpr int held_timeout = 5;          // in election timeouts without a leader
constexpr int abstention_timeouts = 10;  // also without a leader
// Each second election after the first two doubles the timeout.
constexpr int backoff_elections_max = 8;
// After this many election timeouts in one term, one election is forgotten.
constexpr int backoff_calm_timeouts = 150;

void restart_election_timer(RaftState& core) {
  const int rank = std::clamp(core.config.election_rank, 0, election_rank_max);
  const int base = core.config.election_ticks;
  core.election_elapsed = 0;
  core.election_timeout =
      base + static_cast<int>(core.random.below(static_cast<uint64_t>(base))) + rank * base / 2;
}

// Clears everything that belongs to the previous role.
void reset(RaftState& core) {
  core.votes.clear();
  core.peers.clear();
  core.departing.clear();
  core.transferee = {};
  core.uncommitted_bytes = 0;
  core.commit_age = 0;
  core.append_wanted = false;
  core.own_vote_pending = false;
  core.own_vote_token = 0;
  core.election_forced = false;
  core.leader_refused = false;
  core.newer.clear();
  core.catching_up = false;
  core.fast_election.waits = 0;
  core.vote_fresh = false;
  core.heartbeat_elapsed = 0;
  restart_election_timer(core);
}

// Sends requests to all voters that have not granted their vote yet.
void ask_for_votes(RaftState& core, MessageType type, Term term, std::vector<Message>& outbox) {
  for (MemberId id : core.membership().members()) {
    if (id == core.config.id || !core.membership().is_voter(id)) continue;
    if (auto it = core.votes.find(id); it != core.votes.end() && it->second) continue;
    Message message = to_peer(core, type, id);
    message.term = term;
    message.index = core.log.last_index();
    message.log_term = core.log.last_term();
    message.force = core.election_forced;
    if (core.catching_up) {
      message.hint = message.index;
      message.context = entries_wanted;
    }
    outbox.push_back(std::move(message));
  }
}

// The vote requests are sent after the new term is saved. A candidate might otherwise crash, lose
// its term and the entries that were only in memory, and still collect votes that were given for
// the longer log.
void become_candidate(RaftState& core, Election kind) {
  SHOAL_CHECK(!core.is_leader(), "a leader does not campaign");
  reset(core);
  core.postponed_votes.clear();
  core.role = Role::candidate;
  core.leader = {};
  core.term = core.term.next();
  core.vote = core.config.id;
  core.own_vote_pending = true;
  core.election_forced = kind == Election::handover;
  if (core.election_forced) core.backoff.term = core.term;
  core.catching_up = kind == Election::catch_up;
  ask_for_votes(core, MessageType::vote, core.term, core.send_after_save);
}

// A voter that is known to be dead counts as a rejection, so that a candidate that needs its vote
// gives up at once.
VoteResult votes_so_far(const RaftState& core) {
  return quorum_vote(core.membership(), [&](MemberId id) -> std::optional<bool> {
    if (auto it = core.votes.find(id); it != core.votes.end()) return it->second;
    return core.refused.contains(id) ? std::optional(false) : std::nullopt;
  });
}

// Such a log cannot win an election while all voters keep what they have acknowledged. A voter
// whose disk was rolled back has not, and would otherwise help to elect it.
bool lacks_committed_entry(const RaftState& core, Term last_term, LogIndex last) {
  return LogPosition(last_term, last) < std::max(core.known_commit, core.lost_up_to);
}

// A member that was rolled back first catches up, from a leader or from other voters
// (catch_up.cpp). That is impossible without a leader if it needs a snapshot or is a witness. It
// then votes at last, but only for a log that has all that it has lost.
bool abstains(const RaftState& core) {
  return core.lacks_lost_entries() && core.leaderless < abstention_timeouts * core.election_ticks();
}

void count_votes(RaftState& core) {
  const VoteResult result = votes_so_far(core);
  if (result == VoteResult::lost) {
    const bool candidate = core.role == Role::candidate;
    become_follower(core, core.term, {});
    if (candidate) note_split(core);
  }
  if (result != VoteResult::won) return;
  if (lacks_committed_entry(core, core.log.last_term(), core.log.last_index())) return;
  if (core.role == Role::pre_candidate) {
    become_candidate(core, Election::ordinary);
  } else {
    become_leader(core);
  }
}

// A pre-candidate forgets its leader at once. If it went on defending the leader, the group could
// stay without a leader forever.
void become_pre_candidate(RaftState& core) {
  SHOAL_CHECK(!core.is_leader(), "a leader does not campaign");
  fail_reads(core);
  reset(core);
  core.postponed_votes.clear();
  core.role = Role::pre_candidate;
  core.leader = {};
  core.votes[core.config.id] = true;
  ask_for_votes(core, MessageType::pre_vote, core.term.next(), core.send_now);
  count_votes(core);
}

// A replica that is held before an entry would be a bad leader, because it cannot serve clients.
// But if all replicas are held before the same entry, one of them must lead, so that the record
// that skips the entry can be written.
bool lets_others_lead(const RaftState& core) {
  return core.log.held_at() && core.leaderless < held_timeout * core.election_ticks();
}

}  // namespace

bool promotable(const RaftState& core) {
  const MemberId id = core.config.id;
  return core.membership().is_voter(id) && !core.membership().is_witness(id) && !core.stalled &&
         !core.save_stalled && !core.log.restoring() && !core.log.state_missing() &&
         !lets_others_lead(core);
}

// Starved machines and slow networks cause elections that replace a living leader. Transfers of
// leadership do not count, and note_reached() discounts the election that the outage of a voter has
// caused.
void count_elections(RaftState& core) {
  ElectionBackoff& backoff = core.backoff;
  if (core.term > backoff.term) {
    backoff = {core.term, std::min(backoff.elections + 1, backoff_elections_max)};
  } else if (++backoff.calm_ticks >= backoff_calm_timeouts * core.config.election_ticks) {
    backoff = {core.term, std::max(backoff.elections - 1, 0)};
  }
}

int timeout_factor(const RaftState& core) {
  return 1 << std::max(core.backoff.elections / 2 - 1, 0);
}

int campaign_ticks(const RaftState& core) {
  return core.election_timeout * timeout_factor(core) + core.extra_ticks;
}

int answer_ticks(const RaftState& core) {
  return core.config.election_ticks * timeout_factor(core) + core.extra_ticks;
}

void ask_again(RaftState& core) {
  if (core.role == Role::pre_candidate) {
    ask_for_votes(core, MessageType::pre_vote, core.term.next(), core.send_now);
  } else if (core.role == Role::candidate && !core.own_vote_pending) {
    ask_for_votes(core, MessageType::vote, core.term, core.send_after_save);
  }
}

void recount_votes(RaftState& core) {
  if (core.role == Role::pre_candidate || core.role == Role::candidate) count_votes(core);
}

bool defends_leader(const RaftState& core) {
  return core.config.check_quorum && core.leader && !core.leader_refused &&
         core.election_elapsed < core.election_ticks();
}

bool defends_candidate(const RaftState& core, MemberId requester) {
  const bool voted = core.vote_fresh && core.vote != requester && !core.refused.contains(core.vote);
  if (core.role != Role::candidate && !voted) return false;
  return core.election_elapsed < core.election_ticks() / 2;
}

void become_follower(RaftState& core, Term term, MemberId leader) {
  SHOAL_CHECK(term >= core.term, "terms never go back");
  fail_reads(core);
  if (term > core.term) core.vote = {};
  core.term = term;
  reset(core);
  core.role = Role::follower;
  core.leader = leader;
}

// Used by a member that may not campaign. It then reports that no leader is known, and its reads
// fail instead of waiting.
void lose_leader(RaftState& core) {
  fail_reads(core);
  core.leader = {};
}

void become_leader(RaftState& core) {
  SHOAL_CHECK(core.role == Role::candidate, "only a candidate is elected");
  reset(core);
  core.role = Role::leader;
  core.leader = core.config.id;
  core.fast_election.tries = 0;
  core.leaderless = 0;
  core.postponed_votes.clear();
  core.reads.confirmed = core.reads.round;
  for (MemberId id : core.membership().members()) {
    if (id == core.config.id) continue;
    Progress progress(core.config);
    progress.next = core.log.last_index().next();
    core.peers.emplace(id, std::move(progress));
  }
  core.uncommitted_bytes = core.log.bytes_between(core.log.committed(), core.log.last_index());
  append_as_leader(core, EntryKind::normal, {});
}

void campaign(RaftState& core, Election kind) {
  if (core.is_leader() || !promotable(core)) return;
  if (core.term.value == UINT64_MAX) return;  // a faulty peer has sent it; the next term would be 0
  if (kind == Election::ordinary && core.config.pre_vote) {
    become_pre_candidate(core);
  } else {
    fail_reads(core);
    become_candidate(core, kind);
  }
}

void count_own_vote(RaftState& core) {
  if (!core.own_vote_pending || core.own_vote_token == 0) return;
  if (core.saved_token < core.own_vote_token) return;
  SHOAL_CHECK(core.role == Role::candidate, "only a candidate waits for its own vote");
  core.own_vote_pending = false;
  core.votes[core.config.id] = true;
  count_votes(core);
}

// A member grants votes even if it does not believe itself to be a voter. A newer membership, which
// it has not seen yet, may have made it one, and the group may need its vote.
void handle_vote_request(RaftState& core, const Message& message) {
  const bool pre = message.type == MessageType::pre_vote;
  const bool free = core.vote == message.from || (!core.vote && !core.leader) ||
                    (pre && message.term > core.term);
  const bool granted = free && core.log.up_to_date(message.index, message.log_term);
  // A rejection could end a candidacy that is about to get the entries (catch_up.cpp).
  if (granted && abstains(core)) return;
  if (granted && !pre && lacks_committed_entry(core, message.log_term, message.index)) return;
  Message reply =
      to_peer(core, pre ? MessageType::pre_vote_reply : MessageType::vote_reply, message.from);
  reply.reject = !granted;
  if (!granted) {
    note_outdated_candidate(core, message);
    refuse_for_log(core, message, reply);
  }
  if (pre) {
    if (granted) reply.term = message.term;
    // A pre-vote needs no save, because it is not a promise.
    core.send_now.push_back(std::move(reply));
    if (granted) yield_to_candidate(core, message);
    return;
  }
  if (granted) {
    if (core.role == Role::pre_candidate) become_follower(core, core.term, {});
    core.vote = message.from;
    core.vote_fresh = !core.leader;
    core.election_elapsed = 0;
    wait_for_winner(core);
  }
  core.send_after_save.push_back(std::move(reply));
}

void handle_vote_reply(RaftState& core, const Message& message) {
  const bool pre = message.type == MessageType::pre_vote_reply;
  if (core.role != (pre ? Role::pre_candidate : Role::candidate)) return;
  if (pre && !message.reject && message.term != core.term.next()) return;
  if (message.reject && refused_for_log(core, message)) {
    if (pre && should_catch_up(core)) return campaign(core, Election::catch_up);
    if (!pre) return adopt_newer_log(core, message);
  }
  core.votes[message.from] = core.votes[message.from] || !message.reject;
  count_votes(core);
  if (!pre && message.reject && core.role == Role::candidate) note_split(core);
}

}  // namespace shoal::raft
