#pragma once
// NodeShutdown connects the thread that learns that the machine shuts down with ResourcesActor,
// which stops the pods. It survives restarts of that actor. It has a lock, because that thread is
// not an actor and blocks until the end.

#include <optional>

#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"

namespace shoal::agent {

class NodeShutdown {
 public:
  // Begins the shutdown and blocks until it has finished. Returns false after the timeout.
  bool run(MonoTime now, Duration timeout) {
    Lock lock(mutex_);
    began_ = now;
    return changed_.wait_for(lock, timeout, [this]() REQUIRES(mutex_) { return finished_; });
  }
  std::optional<MonoTime> began() const {
    Lock lock(mutex_);
    return began_;
  }
  void finish() {
    Lock lock(mutex_);
    finished_ = true;
    changed_.notify_all();
  }

 private:
  mutable Mutex mutex_;
  ConditionVariable changed_;
  std::optional<MonoTime> began_ GUARDED_BY(mutex_);
  bool finished_ GUARDED_BY(mutex_) = false;
};

}  // namespace shoal::agent
