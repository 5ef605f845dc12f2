#pragma once
// Recorder holds the Run that the threads of the workload append to, and gives them the time of the
// run. Thread safe.

#include <stop_token>

#include "schema/base/mutex.hpp"
#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

class Recorder {
 public:
  explicit Recorder(MonoTime origin) : origin_(origin) {}

  // The time since the start of the run.
  Duration now() const { return system_clock().mono() - origin_; }

  // Calls `use` with the Run, under a lock. It must not block.
  template <class Use>
  auto with(Use use) {
    const Lock lock(mutex_);
    return use(run_);
  }

  // Returns false if a stop is requested.
  bool sleep_until(Duration time, const std::stop_token& stop) const {
    return sleep_unless_stopped(time - now(), stop);
  }
  bool sleep(Duration length, const std::stop_token& stop) const {
    return sleep_until(now() + length, stop);
  }
  // Polls `condition`. Returns false if it is still not met after `limit`, or if a stop is
  // requested.
  template <class Condition>
  bool wait_for(Duration limit, Duration interval, const std::stop_token& stop,
                Condition condition) const {
    const Duration end = now() + limit;
    while (!condition()) {
      if (now() >= end) return false;
      if (!sleep(interval, stop)) return false;
    }
    return true;
  }

 private:
  const MonoTime origin_;
  Mutex mutex_;
  Run run_ GUARDED_BY(mutex_);
};

// Inserts a Sample or a ProbeResult, which may complete later than one that was asked after it.
template <class Record>
void insert_by_asked(std::vector<Record>& records, Record record) {
  auto place = records.end();
  while (place != records.begin() && (place - 1)->asked > record.asked) --place;
  records.insert(place, std::move(record));
}

}  // namespace shoal::chaos
