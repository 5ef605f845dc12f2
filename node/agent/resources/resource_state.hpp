#pragma once
// ResourceState holds what ResourcesActor has found and decided, for the other actors of its node.
// It survives their restarts. Only ResourcesActor changes it; any thread may call the const
// functions, which read published snapshots.

#include "node/agent/resources/eviction/victims.hpp"
#include "schema/base/published.hpp"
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
  struct Evicted {
    Eviction eviction;
    bool released = false;  // the pod's processes and files are gone
    bool awaited = false;
  };

  std::shared_ptr<const NodeReport> report() const { return *report_.get(); }  // null at first
  std::optional<Evicted> evicted(const Uid& pod) const {
    const auto all = evicted_.get();
    const auto found = all->find(pod);
    return found == all->end() ? std::nullopt : std::optional(found->second);
  }

  void set_report(NodeReport report) {
    report_.publish(std::make_shared<const NodeReport>(std::move(report)));
  }
  void evict(const Uid& pod, Eviction eviction) {
    auto all = *evicted_.get();
    all[pod].eviction = std::move(eviction);
    all[pod].awaited = false;
    evicted_.publish(std::move(all));
  }
  // Returns an evicted pod that is not released yet, and its grace period; each pod only once.
  std::optional<std::pair<Uid, Duration>> next_to_await() {
    const auto before = evicted_.get();
    for (const auto& [pod, state] : *before) {
      if (state.released || state.awaited) continue;
      auto all = *before;
      all[pod].awaited = true;
      evicted_.publish(std::move(all));
      return std::pair(pod, state.eviction.grace);
    }
    return std::nullopt;
  }
  void mark_released(const Uid& pod) {
    if (!evicted(pod)) return;
    auto all = *evicted_.get();
    all[pod].released = true;
    evicted_.publish(std::move(all));
  }
  void forget(const Uid& pod) {
    if (!evicted(pod)) return;
    auto all = *evicted_.get();
    all.erase(pod);
    evicted_.publish(std::move(all));
  }

 private:
  Published<std::shared_ptr<const NodeReport>> report_;
  Published<std::map<Uid, Evicted>> evicted_;
};

}  // namespace shoal::agent
