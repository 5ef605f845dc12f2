#pragma once
// Decides which Controller may answer a review. Pure.

#include "actors/controllers/external/webhook_reviews.hpp"
#include "schema/kinds/external/controller.hpp"
#include "storage/objects/view.hpp"

namespace shoal::sessions {

using external::ControllerReview;

// Returns the Controller if it owns the kind: the definition names it for this task, its primary
// kind is the storage version, and its service account may review the resource. The error is
// `unavailable`, because an installation changes these objects one after the other.
Result<objects::Typed<external::Controller>> find_reviewer(const objects::View& view,
                                                           const ControllerReview& asked);

inline Status no_active_process() {
  return {Code::unavailable, "none of its processes is active; see kubectl get controllers"};
}

}  // namespace shoal::sessions
