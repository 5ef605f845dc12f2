// Catching up without a leader. The only member that reaches a majority may have an old log, so
// that nobody votes for it, and the members with newer logs may not reach a majority. With votes
// alone, such a group would never elect a leader. Therefore, a member whose majority of answers
// contains only votes and the rejection "your log is old", and which has not seen a leader for a
// long time, starts a special candidacy: it requests the missing entries from the voters that
// rejected it, appends them to its log, and requests votes again.
//
// Why this is safe: a log that is at least as new as a member's own contains everything that was
// committed with that member's help; this is also why the member may vote for such a log. And the
// candidate has acknowledged nothing in its term, so nobody relies on the entries that it replaces.
//
// If only witnesses have the newer log, nobody else can win, and the special candidacy starts at
// once. In a group of two replicas and a witness, one replica may therefore die while the other one
// is a few entries behind (decision 0012). The transport checks that a leader has written the
// entries that come from a witness (actors/cluster/identity/entry_tags.hpp).
#include <algorithm>

#include "storage/raft/raft_state.hpp"

namespace shoal::raft {

namespace {

constexpr int leaderless_timeouts = 3;  // in election timeouts

void want_entries(RaftState& core, MemberId voter, LogIndex hint) {
  Message message = to_peer(core, MessageType::vote, voter);
  message.index = core.log.last_index();
  message.log_term = core.log.last_term();
  message.hint = hint;
  message.context = entries_wanted;
  core.send_after_save.push_back(std::move(message));
}

}  // namespace

// Adds information about this member's newer log to a rejection. The reply to a pre-vote contains
// its last entry. The reply to a vote request contains entries after the point up to which both
// logs may agree, if they were requested. Both name a committed entry that the candidate lacks.
void refuse_for_log(RaftState& core, const Message& question, Message& reply) {
  const LogIndex committed = core.log.committed();
  const LogPosition commit = std::max(
      core.known_commit, LogPosition(core.log.term(committed).value_or(Term{}), committed));
  if (LogPosition(question.log_term, question.index) < commit) {
    reply.commit = commit.second;
    reply.context = commit.first.value;
  }
  if (core.log.up_to_date(question.index, question.log_term)) return;
  if (question.type == MessageType::pre_vote) {
    reply.index = core.log.last_index();
    reply.log_term = core.log.last_term();
    return;
  }
  if (question.context != entries_wanted) return;
  const LogIndex after =
      std::min(core.log.agreement(question.index, question.log_term), question.hint);
  const std::optional<Term> after_term = core.log.term(after);
  if (!after_term) return;
  auto entries =
      core.log.entries(after.next(), core.log.last_index().next(), core.config.append_bytes_max);
  if (!entries) return;  // they were compacted; only a snapshot would help
  reply.index = after;
  reply.log_term = *after_term;
  reply.entries = *std::move(entries);
}

// A witness is not believed, because it could prevent all elections with one false report.
void note_commit_of_voter(RaftState& core, const Message& message) {
  const bool is_vote_reply =
      message.type == MessageType::pre_vote_reply || message.type == MessageType::vote_reply;
  if (is_vote_reply && message.commit && may_lead(core, message.from))
    core.known_commit = std::max(core.known_commit, {Term{message.context}, message.commit});
}

bool refused_for_log(RaftState& core, const Message& reply) {
  const LogIndex last = reply.entries.empty() ? reply.index : reply.entries.back().index;
  const Term last_term = reply.entries.empty() ? reply.log_term : reply.entries.back().term;
  const bool newer = (last || last_term) && core.log.up_to_date(last, last_term);
  if (reply.type == MessageType::vote_reply) return newer && core.catching_up;
  if (newer) core.newer.insert(reply.from);
  return newer;
}

bool should_catch_up(const RaftState& core) {
  const bool others_may_win = std::any_of(core.newer.begin(), core.newer.end(),
                                          [&](MemberId id) { return may_lead(core, id); });
  if (others_may_win && core.leaderless < leaderless_timeouts * core.election_ticks()) return false;
  return quorum_vote(core.membership(), [&](MemberId id) -> std::optional<bool> {
           auto it = core.votes.find(id);
           return core.newer.contains(id) || (it != core.votes.end() && it->second);
         }) == VoteResult::won;
}

// Appends the entries only if they connect to this log. Otherwise it requests earlier ones.
void adopt_newer_log(RaftState& core, const Message& reply) {
  if (core.membership().is_witness(core.config.id) || !well_formed(reply)) return;
  if (reply.index < core.log.committed()) return;
  if (!core.log.matches(reply.index, reply.log_term)) {
    const LogIndex earlier =
        std::min(core.log.agreement(reply.index, reply.log_term), reply.index.previous());
    if (reply.index && earlier >= core.log.committed()) want_entries(core, reply.from, earlier);
    return;
  }
  bool agrees = true;
  for (const Entry& entry : reply.entries) {
    if (agrees && core.log.matches(entry.index, entry.term)) continue;
    agrees = false;
    append_to_log(core, entry);
  }
  if (!agrees) ask_again(core);
}

}  // namespace shoal::raft
