#pragma once
// Expression: a parsed CEL expression. Immutable and thread safe. Pure.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/cel/value.hpp"

namespace shoal::cel {

// The limits for the bytes of an expression, the nesting of parentheses, and the depth of the
// syntax tree. For example, 1 + 2 + 3 has no parentheses, but one sum contains the other.
inline constexpr size_t expression_max = 100'000;
inline constexpr int nesting_max = 250;
inline constexpr uint32_t depth_max = 1'000;

// A node of the syntax tree. Macros such as all() have their own kinds of node.
struct Part {
  enum class Kind : uint8_t {
    literal,
    variable,  // name
    field,     // args[0].name, or .?name if `optional`
    has,       // has(args[0].name)
    call,      // name(args), or args[0].name(args[1], …) if `member`
    list,      // args
    map,       // args: key, value, key, value, …
    // Macros: args[0] is the list or map, the others are evaluated for each element. `name` is the
    // variable for the element, or for its index or key if there is a second variable.
    all,
    exists,
    exists_one,
    filter,
    transform_list,       // args: range, [filter,] result
    transform_map,        // the same; the results are values
    transform_map_entry,  // the same; the results are maps with one entry
    sort_by,
    // args: optional, result. `name` is the variable for the value.
    opt_map,
    opt_flat_map
  };

  Kind kind = Kind::literal;
  bool member = false;
  bool optional = false;
  uint32_t position = 0;  // in characters, from the beginning of the expression
  uint32_t depth = 1;     // of the tree below this part
  std::string name;
  std::string second_name;  // the second variable of a macro
  Value literal;
  std::vector<Part> args;
  std::vector<bool> optional_args;  // entries of lists and maps written as ?x; may be shorter
};

class Expression {
 public:
  // Code::invalid: the text is not an expression. The message names each error and its position, as
  // in "ERROR: <input>:1:3: Syntax error: …".
  static Result<Expression> parse(std::string_view text);

  const Part& root() const { return *root_; }
  const std::string& text() const { return text_; }
  // Whether the expression refers to this variable.
  bool uses(std::string_view variable) const;

 private:
  std::string text_;
  std::shared_ptr<const Part> root_;
};

// Formats an error with the line that it is in, and a mark below its place.
std::string error_at(std::string_view text, uint32_t position, std::string_view message);

// Returns the field's name in the JSON document. Expressions escape names that are not identifiers:
// my-field is my__dash__field, and namespace is __namespace__.
std::string field_name(std::string_view escaped);

}  // namespace shoal::cel
