#pragma once
// EndpointSliceController maintains the EndpointSlices of Services with a selector: the addresses
// and ports of the selected pods, and which of them are ready. A pod that is being deleted stays
// listed as not ready until it is gone. The controller changes as little as possible: an endpoint
// stays in its slice, and slices without changes are not written. The garbage collector deletes the
// slices of a deleted Service. Pure.

#include <vector>

#include "actors/controllers/endpoint_slice/service_pods.hpp"
#include "schema/kinds/discovery/discovery.hpp"

namespace shoal::controllers {

struct EndpointSliceController {
  static constexpr std::string_view name = "endpointslice";
  using Primary = core::Service;
  struct Observed {
    ServicePods backends;
    // Slices of the Service that this controller manages.
    std::vector<objects::Typed<discovery::EndpointSlice>> slices;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
