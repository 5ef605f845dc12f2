#pragma once
// DeviceTaintController deletes the pods of a ResourceClaim if one of its devices has a NoExecute
// taint that the claim does not tolerate, or whose toleration has expired. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/resource/resource.hpp"

namespace shoal::controllers {

struct DeviceTaintController {
  static constexpr std::string_view name = "device-taint-eviction";
  using Primary = resource::ResourceClaim;

  struct Observed {
    std::vector<std::pair<resource::DeviceRequestAllocationResult, resource::DeviceTaint>> taints;
    std::vector<objects::Typed<core::Pod>> pods;  // active consumers; empty without taints
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
