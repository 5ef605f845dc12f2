#pragma once
// SchedulerState is the scheduler's state at one revision: the cluster and the queue of waiting
// pods. It is updated with changes or rebuilt from a view. Level-triggered: passing an object
// twice, or only its last state, gives the same result. Not thread safe; pure: the time is an
// argument.

#include <string_view>

#include "actors/scheduler/early_replacements.hpp"
#include "actors/scheduler/model/cluster.hpp"
#include "actors/scheduler/model/plugin.hpp"
#include "actors/scheduler/queue.hpp"
#include "storage/objects/view.hpp"
#include "storage/store/resource_filter.hpp"

namespace shoal::scheduler {

class SchedulerState {
 public:
  // Builds the state from all objects of a view. There are no assumed pods, and every waiting pod
  // is ready to be tried.
  static SchedulerState of(const objects::View& view, Profiles profiles = {});
  // Does the same in steps. Adds the objects after `position` until their bodies exceed
  // `bytes_max`, and updates the position. Returns true when all objects were added.
  struct LoadPosition {
    size_t kind = 0;
    std::string key;
  };
  bool load(const objects::View& view, LoadPosition& position, size_t bytes_max);

  // Updates one object. `now_is` is its current state, or null if it was deleted. Objects of other
  // kinds are ignored. If an object cannot be decoded, do not call this: what was known about it
  // then stays.
  void see(std::string_view key, const objects::BoxPtr& now_is, MonoTime now);

  // Takes the next batch from the queue.
  std::vector<PendingPod> take(MonoTime now, size_t max);

  // Call this between two rounds, when all bindings of the last round have an outcome and the
  // resulting changes have been passed to see(). Pods that were not bound become ready again, and
  // nominations that were not written are forgotten.
  void settle();

  Profiles profiles;
  Cluster cluster;
  Queue queue;

 private:
  void see_pod(const core::Pod& pod, MonoTime now);
  void keep_room(const PendingPod& pod);
  void pod_gone(const std::string& key, MonoTime now);

  EarlyReplacements replacements_;
};

// Returns the kind of the object with this key if the scheduler uses that kind, otherwise null.
const schema::Kind* watched_kind(std::string_view key);
store::ResourceFilter watched_resources();  // the kinds that the scheduler uses

}  // namespace shoal::scheduler
