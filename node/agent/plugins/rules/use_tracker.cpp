#include "node/agent/plugins/rules/use_tracker.hpp"

#include <algorithm>

#include "schema/base/backoff.hpp"

namespace shoal::plugins {
namespace {

bool is_shared(const Use& a, const Use& b) {
  return a.handle == b.handle && a.driver == b.driver;
}

}  // namespace

void UseTracker::restore(const Use& use) {
  entries_[use.id()] = {use, {.progress = Progress::published}};
}

const UseTracker::Entry* UseTracker::find(const Use& use) const {
  const auto found = entries_.find(use.id());
  return found == entries_.end() ? nullptr : &found->second;
}

std::vector<const UseTracker::Entry*> UseTracker::sharing(const Use& use) const {
  std::vector<const Entry*> all;
  for (const auto& [id, entry] : entries_)
    if (is_shared(entry.use, use)) all.push_back(&entry);
  return all;
}

bool UseTracker::may_start(const Use& use, bool leaving, MonoTime now) const {
  size_t jobs = 0;
  for (const auto& [id, entry] : entries_) {
    if (!entry.busy || entry.use.driver != use.driver) continue;
    if (is_shared(entry.use, use)) return false;
    if (now - entry.started < job_overdue && ++jobs == jobs_per_driver_max) return false;
  }
  const Entry* own = find(use);
  return !own || own->leaving != leaving || now >= own->finished + own->backoff;
}

void UseTracker::start(const Use& use, bool leaving, MonoTime now) {
  Entry& entry = entries_[use.id()];
  entry.use = use;
  entry.busy = true;
  entry.started = now;
  if (entry.leaving == leaving) return;
  entry.leaving = leaving;
  entry.ready = false;
  entry.backoff = {};
  entry.last.status = {};
}

void UseTracker::finish(const Use& use, JobResult result, MonoTime now) {
  Entry& entry = entries_.at(use.id());
  const bool ok = result.status.ok();
  result.progress = std::max(result.progress, entry.last.progress);
  if (ok && entry.leaving) {
    // The last pod must unstage the volume, even if none of its own calls had an effect.
    const Progress shared = std::min(result.progress, Progress::staged);
    for (auto& [id, other] : entries_)
      if (is_shared(other.use, use)) other.last.progress = std::max(other.last.progress, shared);
    entries_.erase(use.id());
    return;
  }
  entry.last = std::move(result);
  entry.busy = false;
  entry.ready |= ok;
  entry.finished = now;
  entry.backoff = ok ? Duration() : next_backoff(retry_min, retry_max, entry.backoff);
}

void UseTracker::end_backoff(const DriverName& driver) {
  for (auto& [id, entry] : entries_)
    if (entry.use.driver == driver) entry.backoff = {};
}

}  // namespace shoal::plugins
