#pragma once
// Answers requests that are not for stored objects: health checks, documents such as discovery, and
// the live resources of this node (shoal.dev). The permission must have been checked before.

#include <memory>
#include <string_view>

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

}  // namespace shoal::api
