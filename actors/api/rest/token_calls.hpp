#pragma once
// Requests about tokens: TokenRequest, the subresource `token` of ServiceAccounts, and TokenReview.
// Pure.

#include "actors/api/rest/call.hpp"
#include "actors/api/writes/registry/write.hpp"
#include "schema/kinds/authentication/authentication.hpp"
#include "schema/kinds/authorization/review.hpp"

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

}  // namespace shoal::api
