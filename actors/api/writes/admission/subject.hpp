#pragma once
// Converts a request to the form that webhooks and policies see. Not for other modules.

#include "actors/api/writes/admission/admission.hpp"
#include "actors/api/writes/webhook/subject.hpp"

namespace shoal::api {

webhook::Subject subject_of(const AdmissionRequest& request);

}  // namespace shoal::api
