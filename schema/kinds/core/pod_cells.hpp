#pragma once
// The row of a pod in `kubectl get pods`. Pure.

#include "schema/kinds/common/cells.hpp"

namespace shoal {

void pod_cells(const schema::Box& row, const Ages& ages, json::Writer& out);

// A condition beside the cells says that the pod has finished, so that kubectl can hide the row.
// Empty reason: it has not, or the object is no pod.
struct RowEnd {
  std::string_view reason;
  std::string_view message;
};
RowEnd pod_end(const schema::Box& row);

}  // namespace shoal
