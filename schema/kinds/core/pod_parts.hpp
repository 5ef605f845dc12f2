#pragma once
// The subresources through which a part of a pod is changed: status, ephemeralcontainers and
// resize. Pure.

#include <span>

#include "schema/kinds/common/behaviour.hpp"

namespace shoal {

std::span<const ObjectPart> pod_parts();

// pod_status_changes.cpp
void validate_pod_status_update(const schema::Box& next, const schema::Box& old,
                                std::vector<Cause>& errors);
// pod_status_rules.cpp: the further rules for a status that a client writes.
void validate_pod_status(const schema::Box& next, const schema::Box& old,
                         std::vector<Cause>& errors);

}  // namespace shoal
