#pragma once
// Analyses an expression before it is evaluated: its mistakes, the type of its result, and its
// cost. Mistakes are unknown names and fields, and operators or functions that do not accept their
// arguments. The check accepts everything that is not certainly wrong. Pure.

#include <cstdint>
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

// Returns the type of the result of a correct expression, such as int or list(string). It is dyn
// for a variable or field that can hold any value, and empty if the checker cannot tell. Pure.
std::string type_of_result(const Expression& expression, std::span<const Declaration> variables);

// Estimates the maximum cost from the limits in the schema, such as maxItems, as Kubernetes does
// when a rule is written. The result is in the units of Kubernetes; UINT64_MAX: there is no limit.
// The expression must have passed check() with these variables.
uint64_t estimated_cost(const Expression& expression, std::span<const Declaration> variables);

}  // namespace shoal::cel
