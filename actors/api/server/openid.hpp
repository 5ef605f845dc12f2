#pragma once
// The documents with which relying parties verify service account tokens. Pure.

#include <optional>
#include <string_view>

#include "actors/api/access/auth/tokens.hpp"
#include "actors/api/rest/call.hpp"

namespace shoal::api {

// Returns nothing if the path names another document, or if the token issuer has no such documents.
// `accept` is the Accept header.
std::optional<Answer> openid_document(const Tokens& tokens, std::string_view path,
                                      std::string_view accept);

}  // namespace shoal::api
