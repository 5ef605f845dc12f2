#pragma once
// The regular expressions of routes. They have the syntax of RE2, and work on bytes. Pure.

#include <functional>
#include <map>
#include <string>

#include "schema/base/result.hpp"

namespace shoal::routing {

// A text without these characters matches only itself.
inline constexpr std::string_view pattern_operators = "\\.[]()|^$+*?{";

// A regular expression that must match a whole text. Thread safe.
struct Pattern {
  // The same expression for PCRE2, which is known to compile it. It is anchored, and consists of
  // printable ASCII without spaces, quotes and "#". PCRE2 counts a step for each choice in it.
  std::string pcre;
  bool backtracks = false;  // otherwise, it only compares the start of the text
  std::function<bool(std::string_view)> matches;
  std::string start = {};     // each text that it matches begins with this
  bool ignores_case = false;  // in `start`
  size_t compiled_bytes = 0;  // in PCRE2, if it backtracks

  explicit operator bool() const { return !pcre.empty(); }
};

// The regular expressions of the routes that have been read so far.
struct Patterns {
  std::map<std::string, Pattern> compiled, reusable;  // by their text; empty: not valid
  std::map<std::string, size_t> count_by_namespace;
};

// Compiles the expressions of one object, within the limits of the object and its namespace.
class PatternCompiler {
 public:
  PatternCompiler(Patterns& all, const std::string& namespace_)
      : all_(all), in_namespace_(all.count_by_namespace[namespace_]) {}
  Result<Pattern> compile(const std::string& text);

 private:
  Patterns& all_;
  size_t& in_namespace_;
  size_t in_object_ = 0;
};

Pattern starting_with(std::string_view text, bool ignore_case = false);

// Stands in for an expression that cannot be compiled. It accepts every path that begins with the
// literal start of the expression: "/admin/" for "/admin/(?!login).*".
Pattern possible_paths(std::string_view text, bool ignore_case = false);

// Returns an expression that matches exactly this text.
std::string quoted_for_pattern(std::string_view text);

}  // namespace shoal::routing
