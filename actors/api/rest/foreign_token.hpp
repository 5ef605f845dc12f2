#pragma once
// Finds the TokenReviews that need an OpenID Connect provider or the webhook. Pure.

#include "actors/api/rest/call.hpp"
#include "actors/api/writes/admission/write_context.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// If the request is a TokenReview for a token that this cluster does not accept on its own, returns
// the token, so that other issuers can be asked. Otherwise returns an empty string.
std::string external_token_to_review(const WriteContext& context, const objects::View& view,
                                     const Call& call);

}  // namespace shoal::api
