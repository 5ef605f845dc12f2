#pragma once
// Describes a text by its difference to a base: a sequence of steps, each of which adds some new
// bytes and then a part of the base. Every replica does this for every write, so speed matters more
// than size. Differences exist only in memory, and their format may change. Pure.

#include <span>
#include <string>
#include <string_view>

namespace shoal::store {

inline constexpr size_t difference_text_bytes_max = 64 * 1024;  // of the text and of the base

// Returns an empty string if the difference would be larger than `bytes_max`.
std::string difference(std::string_view base, std::string_view text, size_t bytes_max);

// `steps` must be a result of difference() for this base, and `text` must have the original size.
void restore(std::string_view base, std::string_view steps, std::span<char> text);

}  // namespace shoal::store
