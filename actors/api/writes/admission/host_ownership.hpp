#pragma once
// The part of the plugin HostOwnership that the API server needs. Pure.

#include "actors/api/writes/admission/admission.hpp"

namespace shoal::api {

// True for Ingresses, Gateways and routes. Plan their updates only on a current view: no
// precondition covers the hosts of other namespaces, and a replica that is behind may lack one.
bool has_hosts(const schema::Kind& kind);

}  // namespace shoal::api
