#pragma once
// The variable `authorizer` for the conditions of webhooks and for admission policies. Pure.

#include "actors/api/writes/webhook/admission_attributes.hpp"
#include "schema/cel/value.hpp"

namespace shoal::webhook {

// The view and the caller of `attributes` must outlive the value.
cel::Value authorizer_variable(const AdmissionAttributes& attributes);

}  // namespace shoal::webhook
