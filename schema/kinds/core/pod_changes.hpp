#pragma once
// The rules for updates of a pod and of its subresources. Pure.

#include <span>

#include "schema/kinds/common/behaviour.hpp"

namespace shoal {

void validate_pod_update(const schema::Box& next, const schema::Box& old,
                         std::vector<Cause>& errors);
// Checks the annotations that cannot change, also not together with the status.
void validate_annotation_changes(const schema::Box& next, const schema::Box& old,
                                 std::vector<Cause>& errors);

// The subresources through which a part of a pod is changed: status, ephemeralcontainers and
// resize.
std::span<const ObjectPart> pod_parts();

// pod_status_changes.cpp
void validate_pod_status_update(const schema::Box& next, const schema::Box& old,
                                std::vector<Cause>& errors);
// pod_status_rules.cpp: the further rules for a status that a client writes.
void validate_pod_status(const schema::Box& next, const schema::Box& old,
                         std::vector<Cause>& errors);

}  // namespace shoal
