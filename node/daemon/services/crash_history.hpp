#pragma once
// CrashHistory remembers the newest crashes of actors and programs for the status of the node's
// Peer, and reports them as Events. It learns of them from the log of the process, so all three
// agree. Thread safe.

#include <mutex>

#include "actors/cluster/rules/peers.capnp.hpp"
#include "schema/base/log/logging.hpp"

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
  mutable std::mutex mutex_;
  uint32_t count_ = 0;
  std::vector<std::pair<MonoTime, cluster::CrashRow>> newest_;
  const LogListener listener_;  // last, because it uses the others
};

}  // namespace shoal::daemon
