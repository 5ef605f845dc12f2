#pragma once

#include <span>
#include <string>

#include "schema/cel/check.hpp"

namespace shoal::cel {

// Returns the type of the result of a correct expression, such as int or list(string). It is dyn
// for a variable or field that can hold any value, and empty if the checker cannot tell. Pure.
std::string type_of_result(const Expression& expression, std::span<const Declaration> variables);

}  // namespace shoal::cel
