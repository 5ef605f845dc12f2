#pragma once
// Answers requests that are not for stored objects: health checks, documents such as discovery, and
// the live resources of this node (shoal.dev). The permission must have been checked before.

#include <memory>
#include <optional>
#include <string_view>

#include "actors/api/access/auth/tokens.hpp"
#include "actors/api/rest/call.hpp"
#include "actors/api/server/setup.hpp"

namespace shoal::api {

inline constexpr std::string_view live_group = "shoal.dev";

// Headers of a request.
struct DocumentHeaders {
  std::string_view accept;
  std::string_view if_none_match;
};

// Returns false if the request is for stored objects. Otherwise it is answered, now or later.
bool answer_unstored(const ApiSetup& setup, const Call& call, const DocumentHeaders& headers,
                     const std::shared_ptr<http::Exchange>& exchange);

// Answers requests for paths that are not resources: discovery, version, metrics and OpenAPI.
Answer document(const ApiSetup& setup, const Call& call, std::string_view accept,
                std::string_view if_none_match);

// Serves the live resources of shoal.dev, which are not stored, with selectors, tables and all
// formats. Asks setup.live, which must serve the resource. `done` is called once, on any thread.
void answer_live(const ApiSetup& setup, Call call, std::string_view accept,
                 std::function<void(Answer)> done);

// Returns a document with which relying parties verify service account tokens. Returns nothing if
// the path names another document, or if the token issuer has no such documents. `accept` is the
// Accept header.
std::optional<Answer> openid_document(const Tokens& tokens, std::string_view path,
                                      std::string_view accept);

}  // namespace shoal::api
