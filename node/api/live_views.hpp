#pragma once
// Answers requests for shoal.dev/v1alpha1, the live state of members and actors.

#include "actors/apiserver/server/setup.hpp"
#include "actors/cluster/context/cluster.hpp"

namespace shoal::node {

// Sets the live resources of `setup`, and why_no_leader. `cluster` must outlive the API server.
void add_live_views(api::ApiSetup& setup, cluster::Cluster& cluster, const NodeName& self);

}  // namespace shoal::node
