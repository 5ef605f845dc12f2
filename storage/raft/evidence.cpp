// Fast elections. A voter with evidence that its leader is dead campaigns without waiting for the
// election timeout, in the order of the voters' ranks. A voter that still defends the leader keeps
// vote requests and answers them when it no longer defends the leader. After a split vote, a new
// attempt begins within milliseconds. This file only decides when votes are requested; whether they
// are granted is decided in election.cpp.
#include <algorithm>

#include "storage/raft/raft_state.hpp"

namespace shoal::raft {

namespace {

constexpr int evidence_tries_max = 40;  // afterwards only the normal election timeout applies
constexpr int split_tries_max = 4;
constexpr int yields_max = 4;  // how often this member gives way to pre-votes of one term
// Pauses before this member campaigns against a candidate that it voted for.
constexpr int winner_pauses = 8;
// Wake-ups after which a contested candidate starts a new election.
constexpr int contested_waits = 3;
constexpr int backoff_tries = 8;  // after each 8 attempts the pause grows

void wake_in(RaftState& core, uint64_t milliseconds) {
  core.fast_election.wake_request =
      Wake{++core.fast_election.last_wake, static_cast<uint32_t>(milliseconds)};
}

// The position of this member among the voters that may replace the leader. Members with a higher
// election_rank come after all those with a lower one.
uint64_t rank(const RaftState& core) {
  uint64_t position = 0;
  uint64_t candidates = 0;
  for (MemberId id : core.membership().voters) {
    if (core.refused.contains(id) || !may_lead(core, id)) continue;
    ++candidates;
    if (id < core.config.id) ++position;
  }
  return static_cast<uint64_t>(std::max(core.config.election_rank, 0)) * candidates + position;
}

uint64_t turn(const RaftState& core) {
  return rank(core) * core.config.evidence_step_ms;
}

uint64_t pause(RaftState& core) {
  const uint64_t retry_ms = std::max<uint64_t>(core.config.election_retry_ms, 1) *
                            static_cast<uint64_t>(timeout_factor(core));
  const uint64_t base = std::max<uint64_t>(retry_ms, core.round_trip_ms);
  const auto grown =
      base * static_cast<uint64_t>(1 + core.fast_election.tries_made / backoff_tries);
  return grown + core.random.below(base);
}

// Requests an early campaign. This does no harm while no leader is known, because it begins with a
// pre-vote.
void begin_fast_election(RaftState& core, int tries, uint64_t first_ms) {
  if (core.is_leader()) return;
  if (core.fast_election.tries == 0) core.fast_election.tries_made = 0;
  core.fast_election.tries = std::max(core.fast_election.tries, tries);
  wake_in(core, first_ms);
}

bool leader_is_well(const RaftState& core) {
  return core.is_leader() || (core.leader && !core.leader_refused);
}

// If both logs are equal, the member with the lower id goes first. Two members that campaign at the
// same time would otherwise split the votes.
bool goes_first(const RaftState& core, const Message& requester) {
  const bool equal =
      requester.log_term == core.log.last_term() && requester.index == core.log.last_index();
  return !equal || requester.from < core.config.id;
}

// A follower campaigns. A candidate whose votes may be split starts a new election after a few
// wake-ups. Otherwise the requests that were not answered are repeated.
void retry_campaign(RaftState& core) {
  const bool contested = std::any_of(core.votes.begin(), core.votes.end(),
                                     [](const auto& vote) { return !vote.second; });
  if (core.role == Role::follower || (core.role == Role::candidate && contested &&
                                      ++core.fast_election.waits >= contested_waits)) {
    return campaign(core, Election::ordinary);
  }
  ask_again(core);
}

}  // namespace

void note_refused(RaftState& core, MemberId peer) {
  if (!core.membership().contains(peer) || peer == core.config.id) return;
  core.refused.insert(peer);
  if (core.is_leader()) return;
  if (peer == core.leader) core.leader_refused = true;
  if (!core.leader || core.leader_refused)
    begin_fast_election(core, evidence_tries_max, turn(core));
  answer_postponed_votes(core);
  recount_votes(core);
}

// The member is running again and can vote. leader_refused is not reset: the process that led this
// term is dead, even if its successor accepts connections.
void note_reached(RaftState& core, MemberId peer) {
  core.refused.erase(peer);
  // Its outage explains one election, which a longer timeout would not have avoided.
  if (core.membership().is_voter(peer) && core.backoff.elections > 0) --core.backoff.elections;
}

// A leader that requests votes for a higher term was restarted, so it no longer leads.
void note_heard(RaftState& core, const Message& message) {
  core.refused.erase(message.from);
  if (message.type != MessageType::pre_vote && message.type != MessageType::vote) return;
  if (message.from == core.leader && message.term > core.term && !core.is_leader())
    core.leader = {};
}

void postpone_vote(RaftState& core, const Message& question) {
  if (core.membership().is_voter(question.from)) core.postponed_votes[question.from] = question;
}

void answer_postponed_votes(RaftState& core) {
  if (core.postponed_votes.empty() || defends_leader(core)) return;
  // Requests that must wait for a candidate are added to `postponed_votes` again.
  const std::map<MemberId, Message> postponed = std::exchange(core.postponed_votes, {});
  for (const auto& [id, question] : postponed) receive(core, question);
}

void woken(RaftState& core) {
  if (core.fast_election.tries == 0) return;
  if (leader_is_well(core)) {
    core.fast_election.tries = 0;
    return;
  }
  --core.fast_election.tries;
  ++core.fast_election.tries_made;
  retry_campaign(core);
  if (!core.is_leader() && core.fast_election.tries > 0) wake_in(core, pause(core));
}

// If this member rejected a candidate because its own log is newer and no leader is known, it
// campaigns itself.
void note_outdated_candidate(RaftState& core, const Message& question) {
  const bool worse = !core.log.up_to_date(question.index, question.log_term);
  if (worse && !core.leader && core.role == Role::follower && core.fast_election.tries == 0)
    begin_fast_election(core, split_tries_max, turn(core));
}

void note_split(RaftState& core) {
  if (core.fast_election.tries == 0)
    begin_fast_election(core, split_tries_max, pause(core) + turn(core));
}

void yield_to_candidate(RaftState& core, const Message& pre_vote) {
  if (core.fast_election.yielded != pre_vote.term) core.fast_election.yields = 0;
  core.fast_election.yielded = pre_vote.term;
  // It has campaigned often enough without winning.
  if (++core.fast_election.yields > yields_max) return;
  if (core.role == Role::pre_candidate && goes_first(core, pre_vote)) {
    become_follower(core, core.term, {});
    begin_fast_election(core, split_tries_max, 0);
  }
  if (core.fast_election.tries > 0 && core.role == Role::follower) {
    wake_in(core, 2 * pause(core) + turn(core));
  }
}

// The candidate needs time to save its vote and this one. If it dies in the meantime, there will be
// evidence of that.
void wait_for_winner(RaftState& core) {
  if (core.fast_election.tries > 0) wake_in(core, winner_pauses * pause(core) + turn(core));
}

}  // namespace shoal::raft
