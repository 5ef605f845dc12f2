#pragma once
// The functions and operators that expressions can call. Internal to this module. Pure.

#include <array>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "schema/cel/value.hpp"

namespace shoal::cel {

class Regex;
using Args = std::span<const Value>;

// Caches the regular expressions of an evaluation, because compiling one takes longer than
// matching.
class RegexCache {
 public:
  const Regex& get(std::string_view pattern);
  // The sum of Regex::cost() of all compiled expressions.
  int64_t cost() const { return cost_; }

 private:
  int64_t cost_ = 0;
  std::map<std::string, std::shared_ptr<const Regex>, std::less<>> known_;
};

struct Function {
  std::string_view name;  // with its namespace, for example sets.contains
  bool member;            // called as args[0].name(…)
  // One letter for each argument, see is_type() in functions.cpp. The first
  // function that fits is called.
  std::string_view types;
  Value (*call)(Args args);
  // Describes the type of the result for the type checker. See result_type() in static_type.hpp.
  std::string_view result;
  // Instead of `call`, for functions whose second argument is a regular
  // expression.
  Value (*match)(Args args, const Regex& regex) = nullptr;
};

// Calls the function that accepts these arguments. Returns an error if there is
// none.
Value call_function(std::string_view name, bool member, Args args, RegexCache& regexes);

// Whether a function that is not a member has this name. Used for names such as
// sets.contains.
bool is_function(std::string_view name);

// Whether there is a function or an operator with this name.
bool has_function(std::string_view name, bool member);

// Returns the name of a type as type(x) prints it, or "" if there is no such
// type.
std::string_view type_named(std::string_view name);

// All functions.
std::array<std::span<const Function>, 11> function_tables();

// The tables of functions, by topic.
std::span<const Function> conversion_functions();
std::span<const Function> text_functions();
std::span<const Function> time_functions();
std::span<const Function> list_functions();
std::span<const Function> optional_functions();
std::span<const Function> quantity_functions();
std::span<const Function> address_functions();  // ip and cidr
std::span<const Function> url_functions();
std::span<const Function> version_functions();
std::span<const Function> format_functions();
std::span<const Function> access_functions();  // authorizer

// The arithmetic operators. `symbol` is one of "+-*/%".
Value calculate(char symbol, const Value& a, const Value& b);
Value negate(const Value& value);

// Returns the same text as string(value), for example 1e+30, 5400s or 2020-01-01T00:00:00Z. The
// value is a scalar, an address or a type.
std::string go_text(const Value& value);

// Applies a format such as "%s has %d". Returns an error in the words of cel-go.
Value format_text(std::string_view format, const List& args);

}  // namespace shoal::cel
