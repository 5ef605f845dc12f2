#pragma once
// Serves the administrative requests of the shoal command through the API
// (actors/cluster/admin/requests.hpp).

#include <memory>

#include "actors/api/server/extensions.hpp"
#include "actors/cluster/context/cluster.hpp"
#include "node/base/state/state.hpp"

namespace shoal::node {

// Passes all other requests on to `others`. The references must outlive the result.
std::shared_ptr<api::Extensions> with_admin_api(std::shared_ptr<api::Extensions> others,
                                                cluster::Cluster& cluster, const State& state);

}  // namespace shoal::node
