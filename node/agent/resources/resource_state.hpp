#pragma once
// ResourceState holds what ResourcesActor has found and decided, for the other actors of its node.
// It survives their restarts. Thread safe.

#include <mutex>

#include "node/agent/resources/eviction/victims.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::agent {

struct NodeReport {
  Pressures pressures;
  std::vector<core::ContainerImage> images;
  bool shutting_down = false;
  bool operator==(const NodeReport&) const = default;
};

class ResourceState {
 public:
  std::shared_ptr<const NodeReport> report() const {  // null until the first one
    std::lock_guard lock(mutex_);
    return report_;
  }
  void set_report(NodeReport report) {
    std::lock_guard lock(mutex_);
    report_ = std::make_shared<const NodeReport>(std::move(report));
  }

  struct Evicted {
    Eviction eviction;
    bool released = false;  // the pod's processes and files are gone
    bool awaited = false;
  };
  std::optional<Evicted> evicted(const Uid& pod) const {
    std::lock_guard lock(mutex_);
    const auto found = evicted_.find(pod);
    return found == evicted_.end() ? std::nullopt : std::optional(found->second);
  }
  void evict(const Uid& pod, Eviction eviction) {
    std::lock_guard lock(mutex_);
    evicted_[pod].eviction = std::move(eviction);
    evicted_[pod].awaited = false;
  }
  // Returns an evicted pod that is not released yet, and its grace period; each pod only once.
  std::optional<std::pair<Uid, Duration>> next_to_await() {
    std::lock_guard lock(mutex_);
    for (auto& [pod, state] : evicted_)
      if (!state.released && !std::exchange(state.awaited, true))
        return std::pair(pod, state.eviction.grace);
    return std::nullopt;
  }
  void mark_released(const Uid& pod) {
    std::lock_guard lock(mutex_);
    if (evicted_.contains(pod)) evicted_[pod].released = true;
  }
  void forget(const Uid& pod) {
    std::lock_guard lock(mutex_);
    evicted_.erase(pod);
  }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const NodeReport> report_;
  std::map<Uid, Evicted> evicted_;
};

}  // namespace shoal::agent
