#pragma once
// A Gateway gets its own address through a Service of type LoadBalancer, which it owns. The slice
// of that Service lists the serving nodes, so that one of them announces the address. It has no
// ports: each node passes the connections to its own proxy. Pure.

#include "actors/routing/gateway.hpp"
#include "storage/objects/plan.hpp"

namespace shoal::controllers {

inline constexpr const char* asking_for_address = "ask for an address";  // Unit::why

// Adds the units that create, update or delete the Service and its slice. `gateway` is null if
// shoal does not serve it.
void plan_gateway_service(const objects::View& view, const routing::Resource& object,
                          const routing::Gateway* gateway, objects::Plan& plan);

}  // namespace shoal::controllers
