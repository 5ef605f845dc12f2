#pragma once
// CrashHistory remembers the newest crashes of actors and programs for the status of the node's
// Peer, and reports them as Events. It learns of them from the log of the process, so all three
// agree. Thread safe.

#include "actors/cluster/rules/peers.capnp.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::daemon {

class CrashHistory {
 public:
  // Runs on the thread that logs. It must neither block nor log.
  using RecordEvent = std::function<void(std::string reason, std::string message)>;
  explicit CrashHistory(RecordEvent record_event);

  void describe(cluster::NodeStatus& status) const;

 private:
  void read(std::string_view line);
  void add(const std::string& name, const std::string& reason);

  const RecordEvent record_event_;
  const WallTime started_ = system_clock().wall();
  mutable Mutex mutex_;
  uint32_t count_ GUARDED_BY(mutex_) = 0;
  std::vector<std::pair<MonoTime, cluster::CrashRow>> newest_ GUARDED_BY(mutex_);
  const LogListener listener_;  // last, because it uses the others
};

}  // namespace shoal::daemon
