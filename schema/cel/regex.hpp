#pragma once
// Regular expressions with the syntax and the error messages of Go's package regexp, which is that
// of RE2. Matching takes linear time. Pure and thread safe.

#include <re2/re2.h>

#include <string>
#include <string_view>

namespace shoal::cel {

class Regex {
 public:
  explicit Regex(std::string_view pattern);
  // A check that is always fast, for patterns that are not needed yet. It may miss errors.
  static bool seems_valid(std::string_view pattern);

  // Estimates the work that compiling has taken, in steps of about 0.2 microseconds. A pattern of
  // ten bytes, such as \pL{300}, takes a tenth of a second.
  int64_t cost() const { return cost_; }
  // Empty if the pattern is valid, for example "error parsing regexp: missing closing ): `(`".
  const std::string& error() const { return error_; }
  const re2::RE2& get() const { return regex_; }

 private:
  re2::RE2 regex_;
  std::string error_;
  int64_t cost_ = 0;
};

}  // namespace shoal::cel
