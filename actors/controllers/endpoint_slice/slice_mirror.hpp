#pragma once
// EndpointSliceMirror copies Endpoints objects that users or other programs maintain into
// EndpointSlices, because kube-proxy and others read only those. It ignores Services with a
// selector, whose EndpointSlices have a controller of their own. The garbage collector deletes the
// slices of a deleted Endpoints object. Pure.

#include "actors/controllers/endpoint_slice/slice_groups.hpp"
#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/service.hpp"

namespace shoal::controllers {

struct EndpointSliceMirror {
  static constexpr std::string_view name = "endpointslicemirroring";
  using Primary = core::Endpoints;
  struct Observed {
    objects::Typed<core::Endpoints> endpoints;
    bool is_mirrored = false;
    Slices slices;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
