#pragma once
// Validates Events, and converts them between their two API groups. Those of the group
// events.k8s.io follow stricter rules.

#include "schema/base/status.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/model/descriptor/box.hpp"

namespace shoal {

// These functions are not in the table of rules, because Kubernetes does not report the errors in
// the order of the fields.
void validate_event_create(const schema::Box& object, std::vector<Cause>& errors);
void validate_event_update(const schema::Box& next, const schema::Box& old,
                           std::vector<Cause>& errors);
void validate_new_event_create(const schema::Box& object, std::vector<Cause>& errors);
void validate_new_event_update(const schema::Box& next, const schema::Box& old,
                               std::vector<Cause>& errors);

// Events of the group events.k8s.io are stored as core events: both groups show the same objects.
extern const Conversion event_conversion;

}  // namespace shoal
