#pragma once
// Reads what a request for a Timeline needs from the state of the cluster. Pure.

#include "actors/api/access/auth/caller.hpp"
#include "actors/timeline/timeline.hpp"
#include "schema/base/result.hpp"
#include "storage/objects/view.hpp"

namespace shoal::timeline {

// `name` is KIND:NAMESPACE:NAME. KIND is a kind, a plural or a short name, optionally with its
// group, as in kubectl. Errors: bad_request, and forbidden unless the caller may get the object.
Result<Subject> find_subject(const objects::View& view, const api::Caller& caller,
                             std::string_view name);

Reader reader_of(const objects::View& view, const api::Caller& caller);

}  // namespace shoal::timeline
