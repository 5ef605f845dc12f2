#pragma once
// Adds the resources actortraces and timelines to the live resources of a node.

#include "actors/api/server/setup.hpp"
#include "actors/cluster/context/cluster.hpp"
#include "node/api/inspection/timeline.capnp.hpp"

namespace shoal::api {

// `cluster` must outlive the result.
std::shared_ptr<LiveResources> with_inspection(std::shared_ptr<LiveResources> others,
                                               cluster::Cluster& cluster,
                                               Ref<TimelineMail> timeline);

}  // namespace shoal::api
