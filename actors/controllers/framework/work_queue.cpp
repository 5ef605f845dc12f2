#include "actors/controllers/framework/work_queue.hpp"

#include <algorithm>

#include "schema/base/backoff.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::controllers {

void WorkQueue::wait_until(const ObjectName& name, Entry& entry, MonoTime at) {
  SHOAL_INVARIANT(!entry.in_progress, "an object in progress is not scheduled");
  at = std::max(at, entry.not_before);
  if (entry.due) {
    if (*entry.due <= at) return;
    due_.erase({*entry.due, name});
  }
  entry.due = at;
  due_.insert({at, name});
}

void WorkQueue::add(const ObjectName& name, MonoTime now) {
  Entry& entry = entries_[name];
  if (!entry.due && !entry.enqueued) ++added_;
  if (entry.in_progress) {
    entry.enqueued = true;
  } else {
    wait_until(name, entry, now);
  }
}

void WorkQueue::rest_until(const ObjectName& name, MonoTime at) {
  Entry& entry = entries_[name];
  const auto due = std::exchange(entry.due, {});
  if (due) due_.erase({*due, name});
  entry.not_before = at;
  add(name, at);
}

std::vector<ObjectName> WorkQueue::take(MonoTime now) {
  std::vector<ObjectName> taken;
  waited_.clear();
  while (in_progress_ < bounds_.in_progress_max && !due_.empty() && due_.begin()->first <= now) {
    ObjectName name = due_.begin()->second;
    waited_.push_back(now - due_.begin()->first);
    due_.erase(due_.begin());
    Entry& entry = entries_[name];
    SHOAL_INVARIANT(entry.due && !entry.in_progress, "an object is reconciled once at a time");
    entry.due.reset();
    entry.in_progress = true;
    entry.enqueued = false;
    ++in_progress_;
    taken.push_back(std::move(name));
  }
  return taken;
}

Duration WorkQueue::back_off(uint32_t failures, uint64_t jitter) const {
  const Duration wait = exponential_backoff(bounds_.back_off, bounds_.back_off_max, failures);
  return wait + wait * static_cast<int64_t>(jitter % 256) / 512;  // up to 50% longer
}

void WorkQueue::done(const ObjectName& name, MonoTime now, const Done& result) {
  auto found = entries_.find(name);
  if (found == entries_.end() || !found->second.in_progress) return;
  Entry& entry = found->second;
  entry.in_progress = false;
  --in_progress_;
  entry.not_before = now + std::max(bounds_.gap, result.rest);
  entry.failures = result.failed ? entry.failures + 1 : 0;
  if (result.failed) wait_until(name, entry, now + back_off(entry.failures, result.jitter));
  if (entry.enqueued && !result.failed) wait_until(name, entry, now);
  const bool stuck = result.failed && !result.progress;
  if (result.requeue_after && (!stuck || *result.requeue_after > Duration::zero()))
    wait_until(name, entry, now + *result.requeue_after);
  if (!entry.due) entries_.erase(found);
  SHOAL_INVARIANT(entries_.size() == in_progress_ + due_.size(),
                  "each object is either in progress or scheduled");
}

std::optional<MonoTime> WorkQueue::next_due() const {
  if (due_.empty() || in_progress_ >= bounds_.in_progress_max) return std::nullopt;
  return due_.begin()->first;
}

}  // namespace shoal::controllers
