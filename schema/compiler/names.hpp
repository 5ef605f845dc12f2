#pragma once
// Converts names in the schema to C++ names and literals. Pure.

#include <string>
#include <string_view>

namespace shoal::schema::compiler {

// Returns the JSON name. If it is reserved in C++ or by the C library, an underscore is appended.
std::string member_name(std::string_view json_name);
// snake_case("logTerm") returns "log_term".
std::string snake_case(std::string_view name);
// stem("schema/kinds/core/core.capnp") returns "schema/kinds/core/core".
std::string stem(std::string_view path);
std::string in_quotes(std::string_view text);

}  // namespace shoal::schema::compiler
