#pragma once
// ChurnBackoff slows down a workload whose new pods do not last: they are rejected by their node,
// evicted, preempted, or bound to a node that is dead, tainted or missing. Such pods are often
// deleted as well, so the backoff is kept in FactTimes and not derived from them. Pure.
//
// A *place* is what a pod is created for: a node of a DaemonSet, a number of a StatefulSet, or ""
// if pods are interchangeable. The first short-lived pod of a place is replaced at once. The delay
// then doubles with each one. It is reset when the workload's spec changes, or when a pod keeps
// running. A pod that a user deletes or evicts does not count.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

inline constexpr Duration churn_backoff_first = std::chrono::seconds(1);
inline constexpr Duration churn_backoff_max = std::chrono::minutes(1);
inline constexpr Duration young_pod_age_max = std::chrono::minutes(1);

class ChurnBackoff {
 public:
  // Jobs have a backoff of their own for pods that fail and stay.
  enum class Counts : uint8_t { all_ends, deletions };

  // Construct one in each reconcile, with all pods of the workload. It adds to `plan` when to
  // reconcile again, and an Event while it delays a pod.
  ChurnBackoff(int64_t generation, const std::vector<objects::Typed<core::Pod>>& pods,
               const Inputs& inputs, objects::Plan& plan, Counts counts = Counts::all_ends);

  bool may_create(const std::string& place = "");
  void note_created(const core::Pod& pod, const std::string& place = "");
  // Whether the next reconcile must pass this pod to the constructor. It may omit other pods.
  bool follows(const core::Pod& pod) const { return young_.contains(pod.metadata.name); }

 private:
  struct Failures {
    int count = 0;
    WallTime last = WallTime::min();
    bool raised = false;  // by this reconcile
  };
  void check_pod(const std::string& fact, const std::string& name, const std::string& place,
                 const core::Pod* pod);
  bool ended_badly(const core::Pod* pod, bool was_ready) const;
  void count_failure(const std::string& place, WallTime created);
  std::string failures_fact(const std::string& place, int count) const;
  void requeue_at(WallTime when);

  const Inputs& inputs_;
  objects::Plan& plan_;
  Counts counts_;
  std::string prefix_;                        // of all facts
  std::map<std::string, Failures> failures_;  // by place
  std::set<std::string> young_;               // the existing pods that are followed
  size_t followed_ = 0;                       // these and the new ones
  bool created_ = false, reported_ = false;
};

// The delay before a controller replaces a failed pod by one in the same place: with the same name,
// or on the same node. A node that has no room for a pod fails it at once, and would fail
// its replacement just as quickly.

inline constexpr Duration replacement_delay_first = std::chrono::seconds(1);
inline constexpr Duration replacement_delay_max = std::chrono::minutes(5);

// Returns zero if the pod may be replaced now. The delay doubles with each pod of this place that
// failed before any of its containers ran, and is reset when one runs. Call this in every reconcile
// of the place, also while it has no pod (null).
Duration replacement_delay(const core::Pod* pod, const std::string& place, const Inputs& inputs);

}  // namespace shoal::controllers
