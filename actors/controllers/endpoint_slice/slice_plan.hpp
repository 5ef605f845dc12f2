#pragma once
// Plans how the EndpointSlices of an object are written. Pure.

#include <functional>
#include <string_view>
#include <vector>

#include "actors/controllers/endpoint_slice/slice_groups.hpp"
#include "schema/kinds/discovery/discovery.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

using Slices = std::vector<objects::Typed<discovery::EndpointSlice>>;

// Adds units to `plan` that create, update and delete slices until they have the wanted content.
// `existing` are the slices of `owner` with this address type. `set_metadata` sets the labels,
// annotations and the owner of a slice.
void plan_slices(std::vector<SliceContent> wanted, const Slices& existing,
                 const meta::ObjectMeta& owner, std::string_view address_type,
                 const std::function<void(discovery::EndpointSlice&)>& set_metadata,
                 objects::Plan& plan);

}  // namespace shoal::controllers
