#pragma once
// Round holds the state of one reconcile of a StatefulSet: its pods by number, the two revisions of
// its template, and the plan that the steps below add to. Pure.

#include <string>
#include <vector>

#include "actors/controllers/framework/churn_backoff.hpp"
#include "actors/controllers/statefulset/statefulset.hpp"

namespace shoal::controllers {

// The label of a pod that names the revision of its template.
inline constexpr std::string_view revision_label = "controller-revision-hash";

// Pods are created and removed one after another.
inline bool is_ordered(const apps::StatefulSet& set) {
  return set.spec.podManagementPolicy != "Parallel";
}

struct Member {
  int64_t ordinal = 0;
  const core::Pod* pod = nullptr;  // null: it does not exist
  bool ready = false;              // running and ready
  bool available = false;          // ready for minReadySeconds
  bool stable = false;             // see stable_pods.hpp; set only during a rolling update
  bool terminating = false;
  bool written = false;  // the plan already writes the pod

  bool works() const { return available && !terminating; }
  std::string_view revision() const;  // the name of the revision that it was created from
};

struct Round {
  const apps::StatefulSet& set;
  const Claims& claims;
  const apps::ControllerRevision& current;  // the one that status.currentRevision names
  const apps::ControllerRevision& update;   // the one with the template of the StatefulSet
  const Inputs& inputs;
  // The pods that should exist, by ascending number, with those of missing_ordinals().
  std::vector<Member> wanted;
  std::vector<Member> surplus;     // by descending number
  int64_t unavailable = 0;         // number of wanted pods that do not work
  size_t pods_left = 0;            // how many more pods this reconcile may create or delete
  size_t new_pods_left = 0;        // how many of those it may create
  std::vector<int64_t> to_create;  // numbers
  objects::Plan& plan;
  ChurnBackoff& churn;

  bool ordered() const { return is_ordered(set); }
  // Whether pods with this number are created from `update`. Those below the partition of a
  // rolling update stay at `current`.
  bool is_updated(int64_t ordinal) const;
  const apps::ControllerRevision& revision_for(int64_t ordinal) const {
    return is_updated(ordinal) ? update : current;
  }
  void wait(Duration time);
};

// Returns the numbers of missing pods, at most as many as one reconcile may create.
std::vector<int64_t> missing_ordinals(const apps::StatefulSet& set,
                                      const StatefulSetController::Pods& pods);

void add_members(const StatefulSetController::Pods& pods, Round& round);

// steps.cpp: whether the labels of the pod contain its name and number. Otherwise it is updated.
bool has_identity(const core::Pod& pod);
// steps.cpp: plans what can be done now.
void make_steps(Round& round);

// status.cpp
apps::StatefulSetStatus status_of(const Round& round);

}  // namespace shoal::controllers
