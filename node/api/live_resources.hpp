#pragma once
// Answers requests for shoal.dev/v1alpha1, the live state of members and actors.

#include "actors/api/server/setup.hpp"
#include "actors/cluster/context/cluster.hpp"

namespace shoal::api {

// Returns a reply that answers a request with a JSON document, or with its error.
Reply<std::string> document_to(std::function<void(Answer)> done);

// `cluster` must outlive the result.
std::shared_ptr<LiveResources> make_live_resources(cluster::Cluster& cluster,
                                                   Ref<replica::RaftMail> raft, NodeName self);

}  // namespace shoal::api
