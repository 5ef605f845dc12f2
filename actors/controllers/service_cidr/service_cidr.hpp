#pragma once
// ServiceCidrController maintains the condition Ready of each ServiceCIDR. It is True if Services
// can get addresses from its ranges. A finalizer keeps the object while Services depend on it.
// Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::controllers {

struct ServiceCidrController {
  static constexpr std::string_view name = "service-cidrs";
  using Primary = networking::ServiceCIDR;

  struct Observed {
    objects::Typed<Primary> cidr;
    // During a deletion: a Service whose address is in no other ServiceCIDR, as namespace/name.
    std::string needed_by;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
