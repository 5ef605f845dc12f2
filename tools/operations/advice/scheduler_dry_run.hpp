#pragma once
// SchedulerDryRun runs the scheduler's own filters and scores, with the default profile, on a model
// of the cluster. Nothing is written. Not thread safe; pure.

#include "actors/scheduler/scheduler_state.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::advice {

// A dry run needs a view with all objects of these kinds.
std::vector<const schema::Kind*> scheduling_kinds();

class SchedulerDryRun {
 public:
  explicit SchedulerDryRun(const objects::View& view)
      : state_(scheduler::SchedulerState::of(view)) {}

  // Returns where an unbound pod would go, or why it fits nowhere. The decision is empty for pods
  // of other schedulers. Afterwards, the model does not contain the pod.
  scheduler::Decision decide(const core::Pod& pod);
  // Adds a pod to the model, or replaces the one with its name.
  void put(const core::Pod& pod);

 private:
  scheduler::SchedulerState state_;
};

}  // namespace shoal::advice
