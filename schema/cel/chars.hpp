#pragma once
// Helpers for characters. Internal to this module.

#include <algorithm>
#include <string_view>

#include "schema/base/characters.hpp"

namespace shoal::cel {

// Whether a byte continues a character that began before it.
constexpr bool continues(char c) {
  return (c & 0xc0) == 0x80;
}
// The number of characters of UTF-8 text.
inline size_t count_characters(std::string_view text) {
  return text.size() - static_cast<size_t>(std::ranges::count_if(text, continues));
}

}  // namespace shoal::cel
