#include "schema/cel/regex.hpp"

#include <algorithm>

namespace shoal::cel {
namespace {

re2::RE2::Options quiet() {
  re2::RE2::Options options;
  options.set_log_errors(false);
  return options;
}

// RE2 limits its programs, but not its parser. There, each Unicode class and each range that
// ignores case becomes hundreds of ranges.
int64_t parse_cost(std::string_view pattern) {
  constexpr int64_t class_cost = 1000, folded_range_cost = 100;
  const bool may_fold = pattern.find("(?") != pattern.npos && pattern.find('i') != pattern.npos;
  int64_t cost = 2 * static_cast<int64_t>(pattern.size());
  for (size_t i = 1; i < pattern.size(); ++i) {
    if (pattern[i - 1] == '\\' && (pattern[i] == 'p' || pattern[i] == 'P')) cost += class_cost;
    if (may_fold && pattern[i - 1] == '-' && (pattern[i] == '\\' || pattern[i] & 0x80))
      cost += class_cost;
    if (may_fold && pattern[i] == '[') cost += folded_range_cost;
  }
  return cost;
}

constexpr int64_t regex_cost_max = 500'000;

re2::StringPiece piece_to_parse(std::string_view pattern) {
  if (parse_cost(pattern) > regex_cost_max) return "(";
  return {pattern.data(), pattern.size()};
}

std::string_view words_of(re2::RE2::ErrorCode code) {
  switch (code) {
    case re2::RE2::ErrorBadEscape:
      return "invalid escape sequence";
    case re2::RE2::ErrorBadCharClass:
      return "invalid character class";
    case re2::RE2::ErrorBadCharRange:
      return "invalid character class range";
    case re2::RE2::ErrorMissingBracket:
      return "missing closing ]";
    case re2::RE2::ErrorMissingParen:
      return "missing closing )";
    case re2::RE2::ErrorUnexpectedParen:
      return "unexpected )";
    case re2::RE2::ErrorTrailingBackslash:
      return "trailing backslash at end of expression";
    case re2::RE2::ErrorRepeatArgument:
      return "missing argument to repetition operator";
    case re2::RE2::ErrorRepeatSize:
      return "invalid repeat count";
    case re2::RE2::ErrorRepeatOp:
      return "invalid nested repetition operator";
    case re2::RE2::ErrorBadPerlOp:
      return "invalid or unsupported Perl syntax";
    case re2::RE2::ErrorBadUTF8:
      return "invalid UTF-8";
    case re2::RE2::ErrorBadNamedCapture:
      return "invalid named capture";
    default:
      return "expression too large";
  }
}

}  // namespace

bool Regex::seems_valid(std::string_view pattern) {
  if (parse_cost(pattern) > 20 * static_cast<int64_t>(pattern.size())) return true;
  re2::RE2::Options options = quiet();
  options.set_max_mem(8 << 10);
  const re2::RE2 regex(piece_to_parse(pattern), options);
  return regex.ok() || regex.error_code() == re2::RE2::ErrorPatternTooLarge;
}

Regex::Regex(std::string_view pattern)
    : regex_(piece_to_parse(pattern), quiet()), cost_(parse_cost(pattern)) {
  const bool too_large =
      cost_ > regex_cost_max || regex_.error_code() == re2::RE2::ErrorPatternTooLarge;
  cost_ += too_large ? regex_cost_max : std::max(regex_.ProgramSize(), 0);
  if (regex_.ok()) return;
  error_ = "error parsing regexp: ";
  if (too_large) {
    error_ += "expression too large";
    return;
  }
  error_ += words_of(regex_.error_code());
  error_ += ": `" + regex_.error_arg() + "`";
}

}  // namespace shoal::cel
