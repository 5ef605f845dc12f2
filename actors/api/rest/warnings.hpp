#pragma once
// Adds warnings that depend only on the requested kind and not on the result. Pure.

#include "actors/api/rest/call.hpp"

namespace shoal::api {

void add_kind_warnings(const Call& call, Answer& answer);
// Returns the answer for an error, with these warnings.
Answer error_with_warnings(const Call& call, const Status& error);

// Combines the warnings about a body's fields into the error for FieldValidation::strict.
Status strict_error(const std::vector<std::string>& warnings);

// Inserts the warnings about a request's body before those about the object.
inline void prepend_warnings(const std::vector<std::string>& first,
                             std::vector<std::string>& warnings) {
  warnings.insert(warnings.begin(), first.begin(), first.end());
}

}  // namespace shoal::api
