#pragma once
// Deletes an object that cannot be read, as Kubernetes does for the delete option
// ignoreStoreReadErrorWithClusterBreakingPotential. Finalizers, preconditions and admission are
// skipped, so it needs the verb unsafe-delete-ignore-read-errors besides delete. Pure.

#include "actors/api/rest/call.hpp"
#include "actors/api/writes/registry/write.hpp"

namespace shoal::api {

// Whether the request has the option. The plan then refuses an object that can be read.
bool is_forced_removal(const Call& call);
Result<PlannedWrite> plan_forced_removal(const WriteContext& context, const objects::View& view,
                                         const Call& call);

// Whether a deletion that leaves the object in place is answered with status 202. Kubernetes does
// that only for the old option orphanDependents=false.
bool wants_accepted(const Call& call);

}  // namespace shoal::api
