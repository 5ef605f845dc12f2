#pragma once
// The row of a pod in `kubectl get pods`. Pure.

#include "schema/kinds/common/cells.hpp"

namespace shoal {

void pod_cells(const schema::Box& row, const AgeFormatter& ages, json::Writer& out);

// The condition Completed of a table row, which lets kubectl hide a finished pod. The reason is
// empty if the pod has not finished, or if the object is not a pod.
struct RowCondition {
  std::string_view reason;
  std::string_view message;
};
RowCondition completed_condition(const schema::Box& row);

}  // namespace shoal
