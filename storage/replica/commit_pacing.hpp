#pragma once
// CommitPacing decides whether a leader's message that only announces a commit may wait for the
// next append. While writes come back to back, this saves a packet and a wake-up of each follower
// for each write. A single write is announced at once, and so is every commit to a follower that
// may be waiting for the outcome of its own write. A follower that waits for a read needs no rule,
// because the leader's answer flushes the waiting announcement.
//
// Pure, except for a lock; the time is an input. Thread safe.

#include <map>

#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"
#include "storage/raft/types.hpp"

namespace shoal::replica {

// Writes count as back to back if an append follows an announcement within this time.
inline constexpr Duration next_append_soon = std::chrono::milliseconds(1);
// A follower counts as waiting for this long after it has sent a write.
inline constexpr Duration writer_waits_for = std::chrono::milliseconds(250);

class CommitPacing {
 public:
  void note_write_of(MemberId follower, MonoTime now);
  // Call this for each message that Raft sends.
  bool may_wait(const raft::Message& message, MonoTime now);

 private:
  Mutex mutex_;
  MonoTime soon_until_ GUARDED_BY(mutex_) = MonoTime::min();
  bool back_to_back_ GUARDED_BY(mutex_) = false;  // the last append came before soon_until_
  std::map<MemberId, MonoTime> waits_until_ GUARDED_BY(mutex_);
};

}  // namespace shoal::replica
