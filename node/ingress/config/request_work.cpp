#include "node/ingress/config/request_work.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace shoal::haproxy {
namespace {

// HAProxy copies the path for each test, and searches all headers or calls Lua for a field.
constexpr size_t path_work = 4000, field_work = 20'000;
constexpr size_t steps_min = 10, steps_max = 10'000;
constexpr size_t short_subject_bytes_max = 256, subject_bytes_max = 4096;

// Returns true if the expression may turn a flag off, as (?-s) does.
bool clears_flags(std::string_view pcre) {
  for (size_t at = 0; (at = pcre.find("(?", at)) != pcre.npos; at += 2)
    if (const size_t end = pcre.find_first_not_of("imsU", at + 2);
        end != pcre.npos && pcre[end] == '-')
      return true;
  return false;
}

// PCRE2 counts a step only when a repetition has matched. So each alternative with a repetition can
// scan the whole text within one step. The exception is a dot that matches all
// bytes: PCRE2 jumps to the end, and counts each byte that it gives back.
size_t scans_per_step(std::string_view pcre) {
  const bool dots_jump = !clears_flags(pcre);
  size_t scans = 0;
  bool is_counted = false;
  for (size_t i = 1; i < pcre.size(); ++i) {
    const bool repeats = pcre[i] == '*' || pcre[i] == '+';
    if (pcre[i] == '|')
      is_counted = false;
    else if (pcre[i] == '{' || (repeats && !(dots_jump && pcre[i - 1] == '.')))
      scans += !std::exchange(is_counted, true);
  }
  return scans;
}

size_t step_work(const routing::Pattern& pattern, size_t subject_bytes) {
  return 2 * pattern.pcre.size() + scans_per_step(pattern.pcre) * subject_bytes;
}

// A match has a line for each backend. Another one tests the negations of its expressions.
size_t lines_of(const routing::Rule& rule, size_t expressions) {
  return std::max<size_t>(rule.backends.size(), 1) + (expressions > 0);
}

size_t expressions_of(const routing::Match& match) {
  size_t count = match.pattern.backtracks;
  for (const auto* fields : {&match.headers, &match.query})
    for (const auto& field : *fields) count += field.pattern.backtracks;
  return count;
}

}  // namespace

size_t work_of(const routing::Rule& rule, const routing::Match& match) {
  const auto of_pattern = [](const routing::Pattern& pattern) {
    return pattern.backtracks ? steps_min * step_work(pattern, subject_bytes_max)
                              : pattern.pcre.size();
  };
  size_t work = path_work + of_pattern(match.pattern);
  for (const auto* fields : {&match.headers, &match.query})
    for (const auto& field : *fields)
      work += field_work + (field.pattern ? field_work + of_pattern(field.pattern) : 0);
  return work * lines_of(rule, expressions_of(match));
}

size_t runs_of(const routing::Rule& rule, const routing::Match& match) {
  const size_t expressions = expressions_of(match);
  return expressions * lines_of(rule, expressions);
}

// A step takes less time in a short text, which therefore gets more of them.
std::vector<std::string> limits_for(const routing::Pattern& pattern, size_t share) {
  const auto steps = [&](size_t bytes) {
    return std::min(steps_min + share / step_work(pattern, bytes), steps_max);
  };
  const auto limits = [&](size_t bytes_min, size_t bytes_max) {
    return fmt::format("(*LIMIT_MATCH={})^(?=(?s:.{{{},{}}}+)\\z)", steps(bytes_max), bytes_min,
                       bytes_max);
  };
  if (steps(short_subject_bytes_max) == steps(subject_bytes_max))
    return {limits(0, subject_bytes_max)};
  return {limits(0, short_subject_bytes_max),
          limits(short_subject_bytes_max + 1, subject_bytes_max)};
}

}  // namespace shoal::haproxy
