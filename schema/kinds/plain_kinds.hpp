#pragma once
// Validates updates and adds warnings for kinds that have no Behaviour. Pure.

#include <string>
#include <vector>

#include "schema/base/status.hpp"
#include "schema/model/descriptor/box.hpp"

namespace shoal {

// Adds an error for each change that is not allowed.
void validate_plain_update(const schema::Box& next, const schema::Box& old,
                           std::vector<Cause>& errors);

// `old` is null for a new object.
void warn_of_plain_kind(const schema::Box& object, const schema::Box* old,
                        std::vector<std::string>& warnings);

}  // namespace shoal
