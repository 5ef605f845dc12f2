#pragma once
// HeartbeatRepeater: the heartbeats that the transport repeats and answers while a group is idle
// (raft::RepeatedHeartbeat), and the time when each was last received. On a leader, the transport
// sends such a heartbeat together with its own; on a follower, it answers the heartbeat. The Raft
// actor is not woken. If the actor does not renew the repeated heartbeats, because it hangs or has
// died, they expire, and heartbeats are again passed to the actor.
//
// Pure, except for a lock; the time is an input. Thread safe.

#include <atomic>
#include <map>
#include <optional>
#include <vector>

#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"
#include "storage/raft/types.hpp"

namespace shoal::replica {

class HeartbeatRepeater {
 public:
  // Replaces all repeated heartbeats and forgets when the previous ones were received. They are
  // valid until `until`.
  void set(std::vector<raft::RepeatedHeartbeat> repeated_heartbeats, MonoTime until);
  void renew(MonoTime until) { until_.store(until.time_since_epoch().count()); }

  // The heartbeat that must be sent to this peer; nothing if there is none or if it has expired.
  std::optional<raft::Message> due(MemberId peer, MonoTime now) const;
  struct Taken {
    bool taken = false;                   // false: pass the message to Raft
    std::optional<raft::Message> answer;  // must be sent back
  };
  Taken take(const raft::Message& message, MonoTime now);
  // When a heartbeat or answer from this peer was last received; MonoTime::min(): not yet.
  MonoTime heard(MemberId peer) const;

 private:
  bool hold(MonoTime now) const { return now.time_since_epoch().count() < until_.load(); }
  std::atomic<MonoTime::rep> until_{0};
  mutable Mutex mutex_;
  std::vector<raft::RepeatedHeartbeat> repeated_heartbeats_ GUARDED_BY(mutex_);
  std::map<uint64_t, MonoTime> heard_ GUARDED_BY(mutex_);  // by member
};

}  // namespace shoal::replica
