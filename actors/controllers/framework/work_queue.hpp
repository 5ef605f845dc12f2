#pragma once
// WorkQueue decides which objects of a controller are reconciled next. It holds each name at most
// once, so any number of changes to an object leads to one reconcile. If an object changes while it
// is in progress, it is reconciled once more afterwards. Pure: the time and the
// jitter are arguments. Not thread safe.

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "actors/controllers/framework/controller.hpp"

namespace shoal::controllers {

struct QueueBounds {
  size_t in_progress_max = 64;  // objects being reconciled or with units that have no outcome
  // Minimum time between two reconciles of one object. If a thousand pods of a ReplicaSet change
  // one after the other, it is reconciled a hundred times a second, not a thousand times.
  Duration gap = std::chrono::milliseconds(10);
  // Delay after a reconcile that failed or had a unit refused. It doubles with every further
  // failure up to back_off_max; up to half of it is added as jitter.
  Duration back_off = std::chrono::milliseconds(5);
  Duration back_off_max = std::chrono::seconds(30);
};

class WorkQueue {
 public:
  explicit WorkQueue(QueueBounds bounds = {}) : bounds_(bounds) {}

  // Requests a reconcile as soon as possible.
  void add(const ObjectName& name, MonoTime now);
  // Requests a reconcile at this time, and none before it. Replaces a longer delay.
  void rest_until(const ObjectName& name, MonoTime at);
  // Returns the objects that are due, at most as many as in_progress_max allows. They are in
  // progress until done() is called.
  std::vector<ObjectName> take(MonoTime now);

  struct Done {
    bool failed = false;
    bool progress = false;  // at least one unit was committed
    // Zero: there is more to do. After a failure without progress, this does not end the back-off.
    std::optional<Duration> requeue_after;
    uint64_t jitter = 0;  // a random number
    Duration rest{};      // replaces QueueBounds::gap if it is longer
  };
  void done(const ObjectName& name, MonoTime now, const Done& result);

  // Returns when the next name becomes due, or nothing if that does not depend on time alone.
  std::optional<MonoTime> next_due() const;
  size_t size() const { return entries_.size(); }  // names that wait or are in progress
  size_t in_progress() const { return in_progress_; }
  size_t waiting() const { return entries_.size() - in_progress_; }
  uint64_t added() const { return added_; }  // total number of names added so far
  // The waiting times of the names that take() returned last, since they became due.
  const std::vector<Duration>& waited() const { return waited_; }
  bool idle() const { return in_progress_ == 0 && due_.empty(); }

 private:
  struct Entry {
    bool in_progress = false;
    bool enqueued = false;        // added again while in progress
    uint32_t failures = 0;        // consecutive failures
    std::optional<MonoTime> due;  // set while the name is in due_
    MonoTime not_before{};        // the end of the gap after the last reconcile
  };
  void wait_until(const ObjectName& name, Entry& entry, MonoTime at);
  Duration back_off(uint32_t failures, uint64_t jitter) const;

  QueueBounds bounds_;
  std::map<ObjectName, Entry> entries_;
  std::set<std::pair<MonoTime, ObjectName>> due_;
  size_t in_progress_ = 0;
  uint64_t added_ = 0;
  std::vector<Duration> waited_;
};

}  // namespace shoal::controllers
