#pragma once
// Completes the CustomResourceDefinition that a program of any language describes. Pure.

#include "actors/controllers/external/external.capnp.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::sdk {

// Names the controller for the reviews that it answers (schema/kinds/external/reviews.hpp),
// and replaces {"type": "object", "format": "PodSpec"} and the like with the schema of that struct.
// Accepts any description.
json::Value complete_definition(const external::Description& description);

// Whether the API asks the program about its objects.
bool has_reviews(const external::Description& description);

}  // namespace shoal::sdk
