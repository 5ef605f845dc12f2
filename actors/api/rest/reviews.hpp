#pragma once
// Reviews, such as SubjectAccessReview, are never stored. The server returns the object with the
// result in its status. Pure.

#include "actors/api/rest/call.hpp"
#include "actors/api/writes/registry/write.hpp"

namespace shoal::api {

// Fills in the status. Refuses the kinds of reviews that this server does not support.
Result<PlannedWrite> answer_review(const WriteContext& context, const objects::View& view,
                                   const Call& call, schema::Box question);

}  // namespace shoal::api
