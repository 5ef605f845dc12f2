#pragma once
// Small functions on text. They know only ASCII and ignore the locale. Pure.

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal {

std::string to_lower(std::string_view text);

// Removes white space from both ends. The result points into `text`.
std::string_view trim(std::string_view text);

// Returns the parts between the separators, also empty ones; an empty text has one part. The
// parts point into `text`.
std::vector<std::string_view> split_at(std::string_view text, char separator);

// Returns nothing unless the whole text is a decimal number that fits into an Integer.
template <class Integer>
std::optional<Integer> parse_integer(std::string_view text) {
  Integer number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

using TableRow = std::vector<std::string>;
// Returns a line for each row, with two spaces between the columns. `alignment` has an 'r' for
// each column that is right-aligned, such as "lrr"; the others are left-aligned. The last cell of a
// row does not widen a left-aligned column, so a short row can end with a long remark.
std::string format_table(const std::vector<TableRow>& rows, std::string_view alignment = "");

// Returns two lower-case digits for each byte.
std::string to_hex(std::string_view bytes);
// Returns 16 lower-case digits.
std::string to_hex(uint64_t number);

}  // namespace shoal
