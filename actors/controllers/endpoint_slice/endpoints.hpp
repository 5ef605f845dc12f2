#pragma once
// EndpointsController maintains the older Endpoints object, which contains all addresses of a
// Service, for clients that still use it. It has the name of the Service and is owned by it. Pure.

#include "actors/controllers/endpoint_slice/service_pods.hpp"

namespace shoal::controllers {

// Further addresses are omitted, and an annotation says so. EndpointSlices have no such limit.
inline constexpr size_t endpoints_addresses_max = 1000;

struct EndpointsController {
  static constexpr std::string_view name = "endpoint";
  using Primary = core::Service;
  struct Observed {
    ServicePods backends;
    objects::Typed<core::Endpoints> endpoints;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
