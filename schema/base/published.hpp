#pragma once
// A value that one actor owns and any thread may read. The owner publishes immutable snapshots. A
// reader keeps its snapshot for as long as it needs it, and never sees a partial change. Thread
// safe. With several writers, one could overwrite the change of another, so there must be only one.

#include <memory>
#include <utility>

#include "schema/base/mutex.hpp"

namespace shoal {

template <class T>
class Published {
 public:
  Published() : value_(std::make_shared<const T>()) {}
  explicit Published(T first) : value_(std::make_shared<const T>(std::move(first))) {}

  void publish(T value) {
    auto next = std::make_shared<const T>(std::move(value));
    const Lock lock(mutex_);
    value_.swap(next);  // the previous value is destroyed after the lock is released
  }

  // Returns the latest snapshot, which is never null.
  std::shared_ptr<const T> get() const {
    const Lock lock(mutex_);
    return value_;
  }

 private:
  // ThreadSanitizer reports false races in std::atomic<std::shared_ptr> of libstdc++ 12.
  mutable Mutex mutex_;
  std::shared_ptr<const T> value_ GUARDED_BY(mutex_);
};

}  // namespace shoal
