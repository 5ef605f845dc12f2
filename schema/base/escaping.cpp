#include "schema/base/escaping.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>

namespace shoal {
namespace {

constexpr size_t percent_escape_bytes = 3;

bool is_alphanumeric_or(char c, std::string_view others) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         others.find(c) != others.npos;
}

// Returns the byte that the text begins with, if that is written as %XX.
std::optional<char> leading_percent_escape(std::string_view text) {
  if (text.size() < percent_escape_bytes || text.front() != '%') return std::nullopt;
  uint8_t byte = 0;
  const char* end = text.data() + percent_escape_bytes;
  if (std::from_chars(text.data() + 1, end, byte, 16).ptr != end) return std::nullopt;
  return static_cast<char>(byte);
}

}  // namespace

std::string percent_encode(std::string_view text, bool keep_slash) {
  std::string encoded;
  for (const char c : text) {
    if (is_alphanumeric_or(c, keep_slash ? "-._~/" : "-._~"))
      encoded += c;
    else
      encoded += fmt::format("%{:02X}", static_cast<uint8_t>(c));
  }
  return encoded;
}

Result<std::string> percent_decode(std::string_view text, bool plus_is_space) {
  for (size_t at = text.find('%'); at != text.npos; at = text.find('%', at + 1))
    if (!leading_percent_escape(text.substr(at)))
      return Status(Code::bad_request, "a broken percent escape");

  std::string spaced(text);
  if (plus_is_space) std::ranges::replace(spaced, '+', ' ');
  if (text.find('%') == text.npos) return spaced;
  return percent_decode_leniently(spaced);
}

std::string percent_decode_leniently(std::string_view text) {
  std::string decoded;
  while (!text.empty()) {
    const auto escaped = leading_percent_escape(text);
    decoded += escaped.value_or(text.front());
    text.remove_prefix(escaped ? percent_escape_bytes : 1);
  }
  return decoded;
}

std::string shell_quoted(std::string_view word) {
  const auto is_plain = [](char c) { return is_alphanumeric_or(c, "@%_-+=:,./"); };
  if (!word.empty() && std::ranges::all_of(word, is_plain)) return std::string(word);

  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

}  // namespace shoal
