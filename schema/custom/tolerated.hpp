#pragma once
// An update may break rules of the schema (x-kubernetes-validations) in the parts of an object that
// it does not change. The client is warned about them. Pure.

#include "schema/custom/schema.hpp"

namespace shoal::custom {

// Returns the violations of x-kubernetes-validations in the parts of an object that an update does
// not change. validate() ignores them, and the client gets them as warnings.
std::vector<Cause> tolerated_errors(const json::Value& object, const json::Value& old,
                                    const Schema& schema);

}  // namespace shoal::custom
