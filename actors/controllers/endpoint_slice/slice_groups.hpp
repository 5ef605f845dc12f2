#pragma once
// Groups the endpoints of a Service by their ports and distributes them over slices. Pure.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/controllers/endpoint_slice/service_pods.hpp"
#include "schema/kinds/discovery/discovery.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

inline constexpr size_t slice_endpoints_max = 100;

struct SliceContent {
  std::vector<discovery::EndpointPort> ports;
  std::vector<discovery::Endpoint> endpoints;
};

// Groups pods whose ports have the same numbers; a named port can have different numbers in
// different pods. Without pods, the result is one empty group, which shows that the Service was
// processed.
std::vector<SliceContent> wanted_groups(const ServicePods& backends);

struct Arranged {
  // The new content of each existing slice, by position. Nothing: the slice is deleted.
  std::vector<std::optional<SliceContent>> kept;
  std::vector<SliceContent> created;
};
// Endpoints stay in their slices. New endpoints are added to slices that have to be written anyway,
// then to the fullest slice with enough space for all of them, and finally to new slices.
Arranged arrange(std::vector<SliceContent> wanted,
                 const std::vector<const discovery::EndpointSlice*>& existing);

// slice_plan.cpp: plans how the EndpointSlices of an object are written.

using Slices = std::vector<objects::Typed<discovery::EndpointSlice>>;

// Adds units to `plan` that create, update and delete slices until they have the wanted content.
// `existing` are the slices of `owner` with this address type. `set_metadata` sets the labels,
// annotations and the owner of a slice.
void plan_slices(std::vector<SliceContent> wanted, const Slices& existing,
                 const meta::ObjectMeta& owner, std::string_view address_type,
                 const std::function<void(discovery::EndpointSlice&)>& set_metadata,
                 objects::Plan& plan);

}  // namespace shoal::controllers
