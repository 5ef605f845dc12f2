#pragma once
// NodeShutdown connects the thread that learns that the machine shuts down with ResourcesActor,
// which stops the pods. It survives restarts of that actor. It has a lock, because that thread is
// not an actor and blocks until the end.

#include <condition_variable>
#include <mutex>
#include <optional>

#include "schema/base/time.hpp"

namespace shoal::agent {

class NodeShutdown {
 public:
  // Begins the shutdown and blocks until it has finished. Returns false after the timeout.
  bool run(MonoTime now, Duration timeout) {
    std::unique_lock lock(mutex_);
    began_ = now;
    return changed_.wait_for(lock, timeout, [this] { return finished_; });
  }
  std::optional<MonoTime> began() const {
    std::lock_guard lock(mutex_);
    return began_;
  }
  void finish() {
    std::lock_guard lock(mutex_);
    finished_ = true;
    changed_.notify_all();
  }

 private:
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<MonoTime> began_;
  bool finished_ = false;
};

}  // namespace shoal::agent
