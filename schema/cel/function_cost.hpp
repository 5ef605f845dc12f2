#pragma once
// The costs of functions. Internal to this module. Pure.

#include <optional>
#include <string_view>
#include <vector>

#include "schema/cel/cost_range.hpp"
#include "schema/cel/static_type.hpp"

namespace shoal::cel {

// What a function's cost depends on: its arguments, with the target of a member first.
struct CostArgument {
  CostRange size = CostRange::unknown();
  CostRange element_size = CostRange::unknown();  // of a list
  StaticType type;
  std::optional<int64_t> number;  // the value of a literal
};

struct FunctionCost {
  CostRange cost = CostRange::fixed(1);  // without that of the arguments
  std::optional<CostRange> size;         // of the result
};

FunctionCost function_cost(std::string_view name, bool member,
                           const std::vector<CostArgument>& args);

// The cost of sorting a list of `count` elements by keys of this type.
FunctionCost sort_cost(const CostRange& count, const StaticType& key);

// The cost of ==, < and other operators with two operands, except for && and ||.
FunctionCost operator_cost(std::string_view symbol, const CostArgument& a, const CostArgument& b);

}  // namespace shoal::cel
