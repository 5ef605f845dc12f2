#pragma once
// The behaviour that all custom kinds share. It interprets the schema of the kind. Pure.

#include "schema/kinds/common/behaviour.hpp"

namespace shoal::custom {

const Behaviour& custom_behaviour();

// Returns an error if an object that is embedded in the custom resource cannot be decoded.
Status check_decodable(const schema::Kind& kind, const schema::Box& object);

// An apply leaves null where it has removed the last field of an object. Unlike other requests, it
// does not drop nulls that the schema forbids. Returns the errors of `applied` if it has such a
// null, and otherwise nothing. `old` is null for a new object.
std::vector<Cause> validate_applied(const schema::Kind& kind, json::Value applied,
                                    const schema::Box* old, bool of_status);

}  // namespace shoal::custom
