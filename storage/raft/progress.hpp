#pragma once
// Progress: what a leader knows about the log of one follower, and how much it may send. Pure.
// - probe: the leader searches for the last common entry, with one append at a time.
// - replicate: the leader streams entries without waiting for each acknowledgement.
// - snapshot: the follower needs entries that were deleted. The leader sends no entries until the
//   follower has the snapshot.

#include <deque>

#include "storage/raft/raft.hpp"

namespace shoal::raft {

// The appends that are sent but not acknowledged, limited by number and bytes.
class Inflights {
 public:
  Inflights(size_t count_max, size_t bytes_max) : count_max_(count_max), bytes_max_(bytes_max) {}
  void add(LogIndex last, size_t bytes);
  void free_up_to(LogIndex index);
  void clear();
  bool full() const { return sent_.size() >= count_max_ || bytes_ >= bytes_max_; }
  size_t count() const { return sent_.size(); }

 private:
  struct Sent {
    LogIndex last;
    size_t bytes;
  };
  std::deque<Sent> sent_;
  size_t bytes_ = 0;
  size_t count_max_;
  size_t bytes_max_;
};

struct Progress {
  explicit Progress(const Config& config)
      : inflights(config.inflight_max, config.inflight_bytes_max) {}

  ReplicaState state = ReplicaState::probe;
  LogIndex match;             // the last entry that is known to be durable on the follower
  LogIndex highest_match;     // above `match` if the follower may have lost entries
  LogIndex next{1};           // the next entry to send
  LogIndex pending_snapshot;  // in state snapshot: the snapshot's index
  LogIndex sent_commit;       // the highest commit index that the follower may know
  LogIndex idle_at;  // the last entry, if the follower had it when it last answered a heartbeat
  uint64_t acked_round = 0;      // the newest read round that the follower confirmed
  bool recently_active = false;  // heard since the last check for an active majority
  bool active_before = false;    // the value of recently_active at that check
  bool probe_sent = false;       // in state probe: an append is waiting for its answer
  // A snapshot is being sent in addition to entries, until the result is reported.
  bool state_under_way = false;
  int state_pause = 0;  // ticks until another such snapshot may be sent
  Inflights inflights;

  bool heard_lately() const { return recently_active || active_before; }
  void become_probe();
  void become_replicate();
  void become_snapshot(LogIndex index);
  // The follower acknowledged all entries up to `index`. Returns false if this was known already.
  bool acknowledge(LogIndex index);
  // The follower refused an append that began after `refused`; `hint` is an index up to which the
  // logs may agree. Returns false if the refusal is outdated.
  bool refuse(LogIndex refused, LogIndex hint);
  void sent(LogIndex last, size_t entries, size_t bytes);
  bool paused() const;
  // True if the commit index is worth a message of its own: the follower has entries that it does
  // not yet know to be committed.
  bool can_learn_commit(LogIndex commit) const {
    return commit > sent_commit && sent_commit < next.previous();
  }
};

}  // namespace shoal::raft
