#pragma once
// Requests about tokens: TokenRequest, the subresource `token` of ServiceAccounts, and TokenReview.
// Pure.

#include "actors/api/rest/call.hpp"
#include "actors/api/writes/admission/write_context.hpp"
#include "actors/api/writes/registry/write.hpp"
#include "schema/kinds/authentication/authentication.hpp"
#include "schema/kinds/authorization/review.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// Returns the request with the new token in its status. The messages of errors are those of
// Kubernetes.
Result<authentication::TokenRequest> request_token(const WriteContext& context,
                                                   const objects::View& view, const Call& call,
                                                   authentication::TokenRequest request);

// Authenticates the token, and fills in the status of the review.
Status review_token(const WriteContext& context, const objects::View& view,
                    authentication::TokenReview& review);

void describe_user(const Caller& caller, authentication::UserInfo& user);

// If the request is a TokenReview for a token that this cluster does not accept on its own, returns
// the token, so that other issuers can be asked. Otherwise returns an empty string.
std::string external_token_to_review(const WriteContext& context, const objects::View& view,
                                     const Call& call);

}  // namespace shoal::api
