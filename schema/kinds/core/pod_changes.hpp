#pragma once
// Changes of pods that are not allowed. Pure.

#include "schema/kinds/common/behaviour.hpp"

namespace shoal {

void validate_pod_update(const schema::Box& next, const schema::Box& old,
                         std::vector<Cause>& errors);
// Checks the annotations that cannot change, also not together with the status.
void validate_annotation_changes(const schema::Box& next, const schema::Box& old,
                                 std::vector<Cause>& errors);

}  // namespace shoal
