#pragma once
// Translates between the reviews that the API sends to webhooks and the Review of a program, and
// decides which Controller may answer. Pure.

#include "actors/controllers/external/external.capnp.hpp"
#include "schema/kinds/external/controller.hpp"
#include "storage/objects/view.hpp"

namespace shoal::sessions {

struct ControllerReview {
  std::string controller;
  std::string kind;  // of the objects
  std::string uid;   // of the ConversionReview or AdmissionReview
  external::Review review;
};

// `url` must satisfy external::is_review_url().
Result<ControllerReview> read_review(std::string_view url, std::string_view body);

// Returns the Controller if it owns the kind: the definition names it for this task, its primary
// kind is the storage version, and its service account may review the resource. The error is
// `unavailable`, because an installation changes these objects one after the other.
Result<objects::Typed<external::Controller>> find_reviewer(const objects::View& view,
                                                           const ControllerReview& asked);

inline Status no_active_process() {
  return {Code::unavailable, "none of its processes is active; see kubectl get controllers"};
}

// Returns the body with which a webhook would answer.
Result<std::string> webhook_response(const ControllerReview& asked,
                                     const external::Reviewed& answer);

}  // namespace shoal::sessions
