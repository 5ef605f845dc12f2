#pragma once
// StaticType: the type of an expression, as far as it is known without evaluating it. Internal to
// this module. Pure.

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "schema/cel/check.hpp"
#include "schema/cel/json_type.hpp"
#include "schema/cel/value.hpp"

namespace shoal::cel {

struct StaticType {
  // A letter as in Function::types, or 'n' for null and 'O' for an object with
  // known fields.
  char kind = '*';
  std::shared_ptr<const StaticType> of;   // of elements, values of a map, or the optional value
  std::shared_ptr<const StaticType> key;  // of a map
  const JsonType* json = nullptr;         // the fields of an object

  StaticType() = default;
  StaticType(char letter) : kind(letter) {}
  static StaticType with(char letter, StaticType content, StaticType key = 's');
  static StaticType of_json(const JsonType* type);
  static StaticType of_value(const Value& value);

  bool is_any() const { return kind == '*'; }
  StaticType content() const { return of ? *of : StaticType(); }
  std::string to_string() const;  // for example list(int)
};

// Whether a value could have both types.
bool overlap(const StaticType& a, const StaticType& b);

// Returns the type of the result of a function from its description in the
// table of functions.
StaticType result_type(std::string_view description, const std::vector<StaticType>& args);

// The types of all parts of an expression.
using PartTypes = std::map<const Part*, StaticType>;
PartTypes types_of(const Expression& expression, std::span<const Declaration> variables);

}  // namespace shoal::cel
