#pragma once
// PlanOrder decides which plan of a controller proposes its next unit. Small and large plans take
// turns, so that neither delays the other by more than a factor of two. Within each group, the
// oldest plan is finished first. Pods that are created together also start together, so their owner
// and their Services need fewer reconciles. Pure. Not thread safe.

#include <array>
#include <deque>

#include "actors/controllers/framework/controller.hpp"

namespace shoal::controllers {

inline constexpr size_t small_plan_units_max = 64;

class PlanOrder {
 public:
  // `units` must be at least 1.
  void add(ObjectName name, size_t units) {
    groups_[units > small_plan_units_max].push_back({std::move(name), units});
  }
  bool empty() const { return groups_[0].empty() && groups_[1].empty(); }

  // Returns the object whose next unit is due. There must be one.
  ObjectName take() {
    if (!groups_[1 - last_group_].empty()) last_group_ = 1 - last_group_;
    auto& group = groups_[last_group_];
    ObjectName name = group.front().name;
    if (--group.front().units == 0) group.pop_front();
    return name;
  }

 private:
  struct Waiting {
    ObjectName name;
    size_t units;
  };
  std::array<std::deque<Waiting>, 2> groups_;  // small plans, large plans
  size_t last_group_ = 1;
};

}  // namespace shoal::controllers
