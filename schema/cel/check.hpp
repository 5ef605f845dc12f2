#pragma once
// Finds mistakes in an expression before it is evaluated: unknown names and fields, and operators
// or functions that do not accept their arguments. It accepts everything that is not certainly
// wrong. Pure.

#include <span>
#include <string>
#include <string_view>

#include "schema/cel/expression.hpp"
#include "schema/cel/json_type.hpp"

namespace shoal::cel {

struct Declaration {
  std::string_view name;
  const JsonType* type = nullptr;  // nullptr: any value
  bool optional = false;           // the variable is an optional value of this type
};

enum class ExpectedType : uint8_t { anything, boolean, text };

// Returns all errors in the form of Expression::parse(), or "".
std::string check(const Expression& expression, std::span<const Declaration> variables,
                  ExpectedType wanted = ExpectedType::anything);

}  // namespace shoal::cel
