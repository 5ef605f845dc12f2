#pragma once
// The parts of WriteStep that have a source file of their own. Not for other modules. Pure.

#include "actors/api/access/request/options.hpp"
#include "actors/api/rest/call.hpp"
#include "actors/api/writes/registry/write.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/status.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// Returns the fields of CreateOptions, UpdateOptions or DeleteOptions that the request sets.
json::Value admission_options(const Call& call, const WriteOptions& options,
                              const RemoveOptions& removal);

// Checks an update that replaces a whole object, or its status. Returns Code::invalid if the kind
// requires a resourceVersion in every update, and the metadata has none.
Status check_version_given(const objects::View& view, const schema::Kind& kind,
                           const std::string& namespace_, const std::string& name,
                           const schema::Box& next);

// A forced removal deletes an object that cannot be read, and refuses one that can. Clients request
// it with the delete option ignoreStoreReadErrorWithClusterBreakingPotential. It skips finalizers,
// preconditions and admission, so it needs the verb unsafe-delete-ignore-read-errors besides
// delete.
bool is_forced_removal(const Call& call);
Result<PlannedWrite> plan_forced_removal(const WriteContext& context, const objects::View& view,
                                         const Call& call);

// Whether a deletion that leaves the object in place is answered with status 202. Kubernetes does
// that only for the old option orphanDependents=false.
bool wants_accepted(const Call& call);

// Fills in the status of a review, such as a SubjectAccessReview. Reviews are never stored. Refuses
// the kinds of reviews that this server does not support.
Result<PlannedWrite> answer_review(const WriteContext& context, const objects::View& view,
                                   const Call& call, schema::Box question);

}  // namespace shoal::api
