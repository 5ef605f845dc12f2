#pragma once
// The headers of Cap'n Proto 0.9 compare a C string with a kj::StringPtr, for which clang finds no
// operator in C++20. Each source gets this file together with the standard headers.

#ifdef __clang__
#include <concepts>

namespace kj {
class StringPtr;

template <std::same_as<StringPtr> Text>
bool operator==(const char* a, const Text& b) {
  return b.operator==(Text(a));
}
template <std::same_as<StringPtr> Text>
bool operator!=(const char* a, const Text& b) {
  return !b.operator==(Text(a));
}
}  // namespace kj
#endif
