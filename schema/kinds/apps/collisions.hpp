#pragma once
// Checks that status.collisionCount of a workload does not decrease.

#include "schema/kinds/common/behaviour.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {

template <class Workload>
void validate_collisions(const schema::Box& next, const schema::Box& old,
                         std::vector<Cause>& errors) {
  const auto& count = next.as<Workload>().status.collisionCount;
  if (count < old.as<Workload>().status.collisionCount)
    errors.push_back(schema::invalid("status.collisionCount", std::to_string(count.value_or(0)),
                                     "cannot be decremented"));
}

}  // namespace shoal
