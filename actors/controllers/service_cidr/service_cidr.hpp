#pragma once
// ServiceCidrController maintains the condition Ready of each ServiceCIDR. It is True if Services
// can get addresses from its ranges. Pure.

#include "actors/controllers/controller.hpp"
#include "schema/kinds/networking.hpp"

namespace shoal::controllers {

struct ServiceCidrController {
  static constexpr std::string_view name = "service-cidrs";
  using Primary = networking::ServiceCIDR;
  using Observed = objects::Typed<Primary>;

  static Observed observe(const objects::View& view, const ObjectName& object) {
    return view.get<Primary>("", object.name);
  }
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches() { return {}; }
};

}  // namespace shoal::controllers
