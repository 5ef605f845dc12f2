#pragma once
// Escapes text for URLs (RFC 3986) and for shells. The functions accept any bytes, and ignore the
// locale. Pure.

#include <string>
#include <string_view>

#include "schema/base/result.hpp"

namespace shoal {

// Writes each byte as %XX, except letters, digits, "-._~", and '/' if `keep_slash` is set.
// Signatures of S3 depend on exactly this set, and on upper-case digits.
std::string percent_encode(std::string_view text, bool keep_slash = false);

// Decodes %XX, and with `plus_is_space` also '+', as in a query. Any other '%' is a bad_request.
Result<std::string> percent_decode(std::string_view text, bool plus_is_space);
// Decodes %XX, and keeps any other '%'.
std::string percent_decode_leniently(std::string_view text);

// Returns text that a POSIX shell reads as this one word. Adds quotes only if they are needed.
std::string shell_quoted(std::string_view word);

}  // namespace shoal
