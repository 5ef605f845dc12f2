#pragma once
// FaultyDisk delays or fails the writes and syncs of engines, for chaos tests. A fault ends by
// itself at its deadline. A write that fails does not reach the inner engine, so no data is
// damaged. Like every error of an engine, it is final. Thread safe.

#include <atomic>
#include <functional>
#include <memory>

#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"
#include "storage/engine/engine.hpp"

namespace shoal::engine {

struct DiskFault {
  Duration delay{};                 // each write and sync waits this long, or until the fault ends
  Status error = {};                // it then returns this, unless the fault has ended meanwhile
  bool full = false;                // see FaultyDisk::is_full()
  MonoTime ends = MonoTime::max();  // by system_clock()
  // Called before an error is returned, because the process usually ends after that.
  std::function<void()> on_error = {};
};

// Counts the effects of the last fault so far.
struct DiskEffects {
  int64_t delayed_writes = 0;
  Duration delayed{};  // the time during which at least one write has waited
  int64_t full_reports = 0;
};

class FaultyDisk {
 public:
  // This object must outlive the result.
  std::unique_ptr<Engine> wrap(std::unique_ptr<Engine> inner);

  void inject(DiskFault fault);  // replaces the current fault
  void heal();
  DiskEffects effects() const;
  // Whether the disk must be reported to have no free space.
  bool is_full();
  // Waits for the delay of the current fault, and returns its error.
  Status before_write() { return injected_.load() ? run_fault() : Status(); }

 private:
  Status run_fault();
  bool is_active() const REQUIRES(mutex_);  // needs the lock

  std::atomic<bool> injected_{false};
  mutable Mutex mutex_;
  ConditionVariable changed_;
  DiskFault fault_ GUARDED_BY(mutex_);
  uint64_t serial_ GUARDED_BY(mutex_) = 0;  // changes when the fault is healed or replaced
  DiskEffects effects_ GUARDED_BY(mutex_);
  int waiting_ GUARDED_BY(mutex_) = 0;
  MonoTime waiting_since_ GUARDED_BY(mutex_);
};

}  // namespace shoal::engine
