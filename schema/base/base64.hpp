#pragma once
// Base64 as in RFC 4648. Errors have the code bad_request. Pure; accepts any input.

#include <string>
#include <string_view>

#include "schema/base/result.hpp"

namespace shoal {

// The standard alphabet, with padding. Decoding skips line breaks, and its errors are those of Go.
std::string encode_base64(std::string_view bytes);
Result<std::string> decode_base64(std::string_view text);

// The alphabet for URLs, without padding. Decoding accepts only the canonical form.
std::string encode_base64url(std::string_view bytes);
Result<std::string> decode_base64url(std::string_view text);

}  // namespace shoal
