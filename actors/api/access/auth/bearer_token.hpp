#pragma once
// Finds the token in the headers of a request. Pure.

#include <string_view>

namespace shoal::api {

// Returns the token of an Authorization header, or an empty text if it has none. The scheme may be
// written in any case.
std::string_view bearer_token(std::string_view header);

}  // namespace shoal::api
