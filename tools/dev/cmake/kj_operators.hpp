#pragma once
// The headers of Cap'n Proto 0.9 compare a C string with a kj::StringPtr, for which compilers that
// follow P2468 find no operator. Each source gets this file together with the standard headers.

#if defined(__clang__) || __GNUC__ >= 13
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
