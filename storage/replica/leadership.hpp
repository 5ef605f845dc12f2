#pragma once
// Leadership: what this node knows about the current leader. Any thread can read it without a
// message to the Raft actor. It may be outdated, so use it only to decide where to send requests.

#include <atomic>

#include "schema/base/ids.hpp"

namespace shoal::replica {

class Leadership {
 public:
  MemberId leader() const { return {leader_.load(std::memory_order_acquire)}; }
  Term term() const { return {term_.load(std::memory_order_acquire)}; }
  // True if this member leads, has the only replica, and has committed an entry in its term. Its
  // applied state then contains every acknowledged write, so reads need no round of heartbeats.
  // This does not hold with a learner, which can apply and acknowledge an entry before the leader
  // does.
  bool sole_replica() const { return sole_replica_.load(std::memory_order_acquire); }

  void set(MemberId leader, Term term) {
    term_.store(term.value, std::memory_order_release);
    leader_.store(leader.value, std::memory_order_release);
  }
  void set_sole_replica(bool sole) { sole_replica_.store(sole, std::memory_order_release); }

 private:
  std::atomic<uint64_t> leader_{0};
  std::atomic<uint64_t> term_{0};
  std::atomic<bool> sole_replica_{false};
};

}  // namespace shoal::replica
