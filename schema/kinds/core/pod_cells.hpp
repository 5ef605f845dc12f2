#pragma once
// The row of a pod in `kubectl get pods`. Pure.

#include "schema/kinds/common/cells.hpp"

namespace shoal {

void pod_cells(const schema::Box& row, const Ages& ages, json::Writer& out);

// A condition of the row marks a finished pod, so that kubectl can hide the row. The reason is
// empty if the pod has not finished, or if the object is not a pod.
struct RowEnd {
  std::string_view reason;
  std::string_view message;
};
RowEnd pod_end(const schema::Box& row);

}  // namespace shoal
