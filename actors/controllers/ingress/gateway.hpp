#pragma once
// Writes the status of the GatewayClasses, Gateways and routes that shoal is responsible for.
// Conditions and parents of other controllers are kept. Also keeps the Services of Gateways
// that ask for an address. Pure.

#include "actors/controllers/framework/controller.hpp"

namespace shoal::controllers {

struct GatewayController {
  static constexpr std::string_view name = "gateway";
  static std::vector<const schema::Kind*> primaries();
  // An object can refer to others in any namespace, so the decision gets the whole view.
  struct Observed {
    objects::View view;
    ObjectName object;
  };
  static Observed observe(const objects::View& view, const ObjectName& object) {
    return {view, object};
  }
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
