#include "storage/raft/progress.hpp"

#include <algorithm>

#include "schema/base/check.hpp"

namespace shoal::raft {

void Inflights::add(LogIndex last, size_t bytes) {
  SHOAL_CHECK(sent_.empty() || last > sent_.back().last,
              "appends are sent in the order of the log");
  sent_.push_back({last, bytes});
  bytes_ += bytes;
}

void Inflights::free_up_to(LogIndex index) {
  while (!sent_.empty() && sent_.front().last <= index) {
    bytes_ -= sent_.front().bytes;
    sent_.pop_front();
  }
  SHOAL_CHECK(!sent_.empty() || bytes_ == 0, "no bytes are in flight without an append");
}

void Inflights::clear() {
  sent_.clear();
  bytes_ = 0;
}

void Progress::become_probe() {
  // The follower is receiving a snapshot and will have at least its last entry, so probing starts
  // there.
  const LogIndex reached = state == ReplicaState::snapshot ? pending_snapshot : LogIndex{};
  next = std::max(match, reached).next();
  sent_commit = std::min(sent_commit, next.previous());
  state = ReplicaState::probe;
  pending_snapshot = {};
  probe_sent = false;
  inflights.clear();
}

void Progress::become_replicate() {
  state = ReplicaState::replicate;
  next = match.next();
  pending_snapshot = {};
  probe_sent = false;
  inflights.clear();
}

void Progress::become_snapshot(LogIndex index) {
  state = ReplicaState::snapshot;
  pending_snapshot = index;
  next = index.next();
  sent_commit = index;
  probe_sent = false;
  inflights.clear();
}

bool Progress::acknowledge(LogIndex index) {
  if (index <= match) return false;
  match = index;
  highest_match = std::max(highest_match, index);
  next = std::max(next, index.next());
  return true;
}

bool Progress::refuse(LogIndex refused, LogIndex hint) {
  // The follower has lost entries that it had acknowledged, or the refusal is a late copy. It is
  // safe to search again in both cases, because a lower `match` never commits anything.
  if (refused <= match && state != ReplicaState::snapshot) {
    match = idle_at = {};
    become_probe();
    next = refused.next();
  }
  if (state == ReplicaState::replicate) {
    next = match.next();
    sent_commit = std::min(sent_commit, match);
    return true;
  }
  if (next.previous() != refused) return false;
  next = std::max(std::min(refused, hint.next()), match.next());
  sent_commit = std::min(sent_commit, next.previous());
  probe_sent = false;
  return true;
}

void Progress::sent(LogIndex last, size_t entries, size_t bytes) {
  if (state == ReplicaState::replicate) {
    if (entries > 0) {
      next = last.next();
      inflights.add(last, bytes);
    }
  } else if (state == ReplicaState::probe) {
    probe_sent = true;
  }
}

bool Progress::paused() const {
  switch (state) {
    case ReplicaState::probe:
      return probe_sent;
    case ReplicaState::replicate:
      return inflights.full();
    case ReplicaState::snapshot:
      return true;
  }
  return true;
}

}  // namespace shoal::raft
