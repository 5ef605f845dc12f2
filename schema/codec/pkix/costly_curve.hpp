#pragma once
// OpenSSL computes square roots while it decodes a key. On a curve that an attacker has defined, a
// certificate of 400 bytes takes most of a second (docs/decisions/0052-costly-curves.md). Check all
// untrusted bytes before OpenSSL gets them. Pure; needs only the C library.

#include <string.h>

#include <string_view>

namespace shoal::pkix {

// Returns true if a structure in DER or BER defines a curve by its numbers, or names P-224.
inline bool has_costly_curve(std::string_view der) {
  constexpr std::string_view identifiers[] = {
      {"\x2a\x86\x48\xce\x3d\x01", 6},  // the type of a field (RFC 3279), which a definition needs
      {"\x2b\x81\x04\x00\x21", 5},      // P-224
      {"\x67\x2b\x01\x04\x0c", 5}};     // its name in WTLS
  for (const auto each : identifiers)
    if (memmem(der.data(), der.size(), each.data(), each.size())) return true;
  return false;
}

}  // namespace shoal::pkix
