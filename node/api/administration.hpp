#pragma once
// Serves the administrative requests of the shoal command through the API
// (actors/cluster/admin/requests.hpp).

#include <memory>

#include "actors/api/server/extensions.hpp"
#include "actors/cluster/context/cluster.hpp"
#include "node/base/state/state.hpp"

namespace shoal::api {

// Passes all other requests on to `others`. The references must outlive the result.
std::shared_ptr<Extensions> with_admin_api(std::shared_ptr<Extensions> others,
                                           cluster::Cluster& cluster, const node::State& state);

}  // namespace shoal::api
