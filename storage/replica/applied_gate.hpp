#pragma once
// AppliedGate lets requests wait until this node's replica has applied a log index or reached a
// revision, for a limited time. Thread safe. Callbacks run on the thread that applies entries, so
// they must return quickly.

#include <functional>
#include <map>
#include <vector>

#include "schema/base/ids.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"

namespace shoal::replica {

inline constexpr Duration read_wait_max = std::chrono::seconds(3);

class AppliedGate {
 public:
  // Calls `done` with true when the index was applied, or with false if expire() finds that the
  // deadline has passed.
  void wait_index(LogIndex index, MonoTime deadline, std::function<void(bool)> done);
  void wait_revision(Revision revision, MonoTime deadline, std::function<void(bool)> done);
  void advance(LogIndex applied, Revision revision);
  // Must be called regularly. Returns true if other requests are still waiting.
  bool expire(MonoTime now);

 private:
  struct Waiter {
    MonoTime deadline;
    std::function<void(bool)> done;
  };
  using Queue = std::multimap<uint64_t, Waiter>;
  static void take_reached(Queue& queue, uint64_t reached, std::vector<Waiter>& out);
  static void take_expired(Queue& queue, MonoTime now, std::vector<Waiter>& out);

  Mutex mutex_;
  uint64_t applied_ GUARDED_BY(mutex_) = 0;
  uint64_t revision_ GUARDED_BY(mutex_) = 0;
  Queue by_index_ GUARDED_BY(mutex_);
  Queue by_revision_ GUARDED_BY(mutex_);
};

}  // namespace shoal::replica
