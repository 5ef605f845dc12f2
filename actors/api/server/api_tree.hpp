#pragma once
// The API server's branch of a node's supervision tree:
//   n1/api/requests-0, ...          writes, and reads that have to wait for the log
//   n1/api/long-requests-0, ...     large lists and objects
//   n1/api/watches                  all watches of this node's clients

#include <memory>

#include "actors/api/server/responder.hpp"
#include "actors/runtime/services/thread_counts.hpp"
#include "schema/actor/actor_spec.hpp"

namespace shoal::api {

// Creates references to the actors before any of them runs, because the responder needs them.
ApiActors make_api_actors(const ThreadCounts& threads = {});
ActorSpec api_tree(const ApiActors& actors, const std::shared_ptr<const ApiSetup>& setup);

}  // namespace shoal::api
