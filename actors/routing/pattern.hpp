#pragma once
// The regular expressions of routes. They have the syntax of RE2, and work on bytes. Pure.

#include <functional>
#include <map>
#include <string>

#include "schema/base/result.hpp"

namespace shoal::objects {
class View;
}

namespace shoal::routing {

// A text without these characters matches only itself.
inline constexpr std::string_view pattern_operators = "\\.[]()|^$+*?{";

// A regular expression that must match a whole text. Thread safe.
struct Pattern {
  // The same expression for PCRE2, which is known to compile it. It is anchored, and consists of
  // printable ASCII without spaces, quotes and "#".
  std::string pcre;
  bool backtracks = false;  // otherwise, it only compares the start of the text
  std::function<bool(std::string_view)> matches;
  std::string start = {};     // each text that it matches begins with this
  bool ignores_case = false;  // in `start`

  explicit operator bool() const { return !pcre.empty(); }
};

// The regular expressions of the routes that have been read so far.
struct Patterns {
  std::map<std::string, Pattern> compiled, reusable;  // by their text; empty: not valid
};

// PCRE2 backtracks, so one expression can stall the proxy. A namespace may use only simple ones,
// unless an administrator has given it this label with the value "true".
inline constexpr const char* any_pattern_label = "shoal.dev/regular-expressions";
bool may_use_any_pattern(const objects::View& view, const std::string& namespace_);

// Compiles the expressions of one object, within its limits.
class PatternCompiler {
 public:
  PatternCompiler(Patterns& all, bool allows_any) : all_(all), allows_any_(allows_any) {}
  // `written` is the part of `text` that the user has written as an expression.
  Result<Pattern> compile(const std::string& text, std::string_view written);

 private:
  Patterns& all_;
  const bool allows_any_;
  size_t count_ = 0;
};

Pattern starting_with(std::string_view text, bool ignore_case = false);

// Stands in for an expression that cannot be compiled. It accepts every path that begins with the
// literal start of the expression: "/admin/" for "/admin/(?!login).*".
Pattern possible_paths(std::string_view text, bool ignore_case = false);

// Returns an expression that matches exactly this text.
std::string quoted_for_pattern(std::string_view text);

}  // namespace shoal::routing
