#pragma once
// The variable `authorizer` for the conditions of webhooks and for admission policies. Pure.

#include "actors/api/writes/webhook/subject.hpp"
#include "schema/cel/value.hpp"

namespace shoal::webhook {

// The view and the caller of the subject must outlive the value.
cel::Value authorizer_variable(const Subject& subject);

}  // namespace shoal::webhook
