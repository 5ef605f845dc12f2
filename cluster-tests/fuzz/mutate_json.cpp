#include "cluster-tests/fuzz/mutate_json.hpp"

#include <vector>

namespace shoal::fuzz {
namespace {

constexpr std::string_view extreme_values[] = {"null",
                                               "true",
                                               "false",
                                               "{}",
                                               "[]",
                                               "[null]",
                                               "[{}]",
                                               R"([""])",
                                               R"({"":null})",
                                               "0",
                                               "-1",
                                               "65536",
                                               "2147483647",
                                               "-2147483648",
                                               "9223372036854775807",
                                               "-9223372036854775808",
                                               "1e308",
                                               "0.5",
                                               R"("")",
                                               R"("*")",
                                               R"("/")",
                                               R"("\u0000")",
                                               R"("2147483647%")",
                                               R"("8Ei")",
                                               R"("-9e18")",
                                               R"("2562047h")",
                                               R"("0001-01-01T00:00:00Z")",
                                               R"("9999-12-31T23:59:59Z")"};

// Returns the value at the beginning of `text`.
std::string_view first_value(std::string_view text) {
  size_t depth = 0;
  bool quoted = false;
  for (size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') quoted = !quoted;
    if (quoted) {
      at += c == '\\';
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if (c == '}' || c == ']' || c == ',') {
      if (depth == 0) return text.substr(0, at);
      depth -= c != ',';
    }
  }
  return text;
}

}  // namespace

std::optional<std::string> mutate_json(std::string_view text, Random& random) {
  std::vector<size_t> starts;
  for (size_t at = 0; (at = text.find("\":", at)) != text.npos;) starts.push_back(at += 2);
  if (starts.empty()) return std::nullopt;
  const size_t start = starts[random.below(starts.size())];
  const std::string_view old = first_value(text.substr(start));
  std::string value(extreme_values[random.below(std::size(extreme_values))]);
  if (random.below(3) == 0)
    value = first_value(text.substr(starts[random.below(starts.size())]));
  else if (old.size() > 2 && old.starts_with('[') && random.below(2) == 0)
    value = std::string(old.substr(0, old.size() - 1)) + "," + std::string(old.substr(1));
  return std::string(text).replace(start, old.size(), value);
}

}  // namespace shoal::fuzz
