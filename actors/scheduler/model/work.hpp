#pragma once
// Work counts the steps of scheduling, so that no pod can keep the scheduler busy for long. A step
// is about one comparison of two short texts, or 10 ns. Code that loops over what a tenant wrote
// adds its steps; the loops over nodes and over placed pods end when the limit is reached. Results
// are incomplete from then on, and must not be used. Pure: the count does not depend on a clock.

#include <cstdint>

#include "actors/scheduler/model/pod_class.hpp"

namespace shoal::scheduler {

// A pod or group that needs more steps is unschedulable.
inline constexpr int64_t pod_steps_max = 25'000'000;
inline constexpr int64_t group_steps_max = 2 * pod_steps_max;
// A batch ends after the pod that makes it exceed this number.
inline constexpr int64_t batch_steps_max = 10'000'000;

inline constexpr int64_t lookup_steps = 8;  // finds, adds or copies one entry of a map

class Work {
 public:
  // Allows this many further steps.
  void allow(int64_t steps) { limit_ = steps_ + steps; }
  // Returns false if the limit is exceeded.
  bool add(int64_t steps) { return (steps_ += steps) <= limit_; }
  bool is_exhausted() const { return steps_ > limit_; }
  int64_t steps() const { return steps_; }

 private:
  int64_t steps_ = 0;
  int64_t limit_ = INT64_MAX;
};

// The steps to compare a selector with one set of labels.
int64_t steps_to_match(const schema::LabelSelector& selector);
// The steps to compare the pod's nodeSelector and node affinity with one node.
int64_t steps_to_match_node(const PodClass& pod);
// The steps to look up or add the pod's resources, ports and volumes on one node.
int64_t steps_to_count(const PodClass& pod);

}  // namespace shoal::scheduler
