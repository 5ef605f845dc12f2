#pragma once
// Converts a request to the form that webhooks and policies see. Not for other modules.

#include "actors/api/writes/admission/admission.hpp"
#include "actors/api/writes/webhook/admission_attributes.hpp"

namespace shoal::api {

webhook::AdmissionAttributes admission_attributes(const AdmissionRequest& request);

}  // namespace shoal::api
