#pragma once
// The resources that a pod needs in total. Pure.

#include "schema/model/api/quantity.hpp"
#include "schema/model/api/string_map.hpp"

namespace shoal::core {
struct PodSpec;
struct ResourceRequirements;
}  // namespace shoal::core

namespace shoal::api {

// The requests or the limits of ResourceRequirements.
using Requirement = StringMap<Quantity> core::ResourceRequirements::*;

// Returns the resources that the containers need together. Normal containers run at the same time,
// so their amounts are added. Each init container runs before them, at the same time as the
// sidecars that have already started. Amounts for the pod as a whole take precedence. The overhead
// is not included.
StringMap<Quantity> total_of_pod(const core::PodSpec& spec, Requirement amounts);

}  // namespace shoal::api
