#pragma once
// A delta describes a text relative to a base: a sequence of steps, each of which adds some new
// bytes and then a part of the base. Every replica does this for every write, so speed matters more
// than size. Deltas exist only in memory, and their format may change. Pure.

#include <span>
#include <string>
#include <string_view>

namespace shoal::store {

inline constexpr size_t delta_text_bytes_max = 64 * 1024;  // of the text and of the base

// Returns an empty string if the delta would be larger than `bytes_max`.
std::string make_delta(std::string_view base, std::string_view text, size_t bytes_max);

// `steps` must be a result of make_delta() for this base, and `text` must have the original size.
void apply_delta(std::string_view base, std::string_view steps, std::span<char> text);

}  // namespace shoal::store
