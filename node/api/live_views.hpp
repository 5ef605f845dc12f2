#pragma once
// Answers requests for shoal.dev/v1alpha1, the live state of members and actors.

#include "actors/api/server/setup.hpp"
#include "actors/cluster/context/cluster.hpp"

namespace shoal::node {

// Returns a reply that answers a request with a JSON document, or with its error.
Reply<std::string> document_to(std::function<void(api::Answer)> done);

// `cluster` must outlive the result.
std::shared_ptr<api::LiveResources> make_live_views(cluster::Cluster& cluster,
                                                    Ref<replica::RaftMail> raft, NodeName self);

}  // namespace shoal::node
