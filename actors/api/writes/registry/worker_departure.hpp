#pragma once
// A worker leaves the cluster in the transaction that deletes its Node. Pure.

#include "actors/api/writes/admission/write_context.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// Call it for a write that removes an object. Does nothing unless that is the Node of a member.
// A worker stops its pods when it learns that it has left. A replica stays, with a warning.
void plan_departure(const objects::View& view, const schema::Box& removed, PlannedWrite& planned);

}  // namespace shoal::api
