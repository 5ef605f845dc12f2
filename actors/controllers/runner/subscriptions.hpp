#pragma once
// Subscriptions lists the shards whose watched kinds change at run time, so that they are notified
// of changes like the others. It has a lock because the thread that applies log entries reads it.

#include <atomic>
#include <map>

#include "schema/actor/notifier.hpp"
#include "schema/base/mutex.hpp"
#include "storage/store/resource_filter.hpp"

namespace shoal::controllers {

class Subscriptions {
 public:
  // `owner` is any address that identifies the subscriber.
  void set(const void* owner, const store::ResourceFilter& wanted, Notifier notifier) {
    const Lock lock(mutex_);
    all_.insert_or_assign(owner, std::pair(wanted, std::move(notifier)));
    any_ = true;
  }
  void remove(const void* owner) {
    if (!any_) return;
    const Lock lock(mutex_);
    all_.erase(owner);
    any_ = !all_.empty();
  }
  void notify(const store::ResourceFilter& changed) const {
    if (!any_) return;
    const Lock lock(mutex_);
    for (const auto& [owner, each] : all_)
      if (each.first.meet(changed)) each.second.notify();
  }

 private:
  std::atomic<bool> any_ = false;
  mutable Mutex mutex_;
  std::map<const void*, std::pair<store::ResourceFilter, Notifier>> all_ GUARDED_BY(mutex_);
};

}  // namespace shoal::controllers
