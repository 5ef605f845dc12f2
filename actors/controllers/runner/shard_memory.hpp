#pragma once
// ShardMemory holds the caches that the workload actors of one shard share, and that outlive them.
// Losing it only costs time. It is a pure cache, so it has a lock and no owner.

#include <algorithm>
#include <atomic>
#include <map>
#include <span>

#include "actors/controllers/framework/settled_pods.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::controllers {

// A workload actor that would raise ShardMemory::kept_bytes above this keeps no outlines.
inline constexpr size_t kept_outlines_max_bytes = 64u << 20;

class ShardMemory {
 public:
  std::atomic<size_t> kept_bytes = 0;  // the sum of KeptOutlines::bytes()

  // Each reconcile takes the settled pods of its object, and puts them back afterwards.
  SettledPods take(const ObjectName& name) {
    const Lock lock(mutex_);
    auto entry = settled_.extract(name);
    return entry ? std::move(entry.mapped()) : SettledPods();
  }
  void put(const ObjectName& name, SettledPods pods) {
    if (pods.empty()) return;
    const Lock lock(mutex_);
    settled_[name] = std::move(pods);
  }
  // Forgets the settled pods of all other objects. `names` is sorted.
  void keep_only(std::span<const ObjectName> names) {
    const Lock lock(mutex_);
    std::erase_if(settled_,
                  [&](const auto& each) { return !std::ranges::binary_search(names, each.first); });
  }

 private:
  Mutex mutex_;
  std::map<ObjectName, SettledPods> settled_ GUARDED_BY(mutex_);
};

}  // namespace shoal::controllers
