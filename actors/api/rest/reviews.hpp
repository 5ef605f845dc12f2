#pragma once
// Kinds that are only a question to the server: the answer is in the status of the object that is
// returned, and nothing is stored. Pure.

#include "actors/api/rest/call.hpp"
#include "actors/api/writes/registry/write.hpp"

namespace shoal::api {

// Fills in the answer. Questions that this server cannot answer yet are refused.
Result<PlannedWrite> answer_review(const WriteContext& context, const objects::View& view,
                                   const Call& call, schema::Box question);

}  // namespace shoal::api
