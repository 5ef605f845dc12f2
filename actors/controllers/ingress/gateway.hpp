#pragma once
// Writes the status of the GatewayClasses, Gateways and routes that shoal is responsible for.
// Conditions and parents of other controllers are kept. Also keeps the Services of Gateways
// that ask for an address. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "actors/routing/gateway.hpp"
#include "storage/objects/plan.hpp"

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

// gateway_service.cpp: a Gateway gets its own address through a Service of type LoadBalancer, which
// it owns. The slice of that Service lists the serving nodes, so that one of them announces the
// address. It has no ports: each node passes the connections to its own proxy.

inline constexpr const char* asking_for_address = "ask for an address";  // Unit::why

// Adds the units that create, update or delete the Service and its slice. `gateway` is null if
// shoal does not serve it.
void plan_gateway_service(const objects::View& view, const routing::Resource& object,
                          const routing::Gateway* gateway, objects::Plan& plan);

}  // namespace shoal::controllers
