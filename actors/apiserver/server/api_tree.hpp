#pragma once
// The API server's branch of a node's supervision tree:
//   n1/api/requests-0, requests-1   writes, and reads that have to wait for the log
//   n1/api/watches                  all watches of this node's clients

#include <memory>

#include "actors/apiserver/server/responder.hpp"
#include "schema/actor/actor_spec.hpp"

namespace shoal::api {

inline constexpr size_t request_actors = 2;  // one for each core

// Creates references to the actors before any of them runs, because the responder needs them.
ApiActors make_api_actors();
// `listeners` start last and stop first.
ActorSpec api_tree(const ApiActors& actors, const std::shared_ptr<const ApiSetup>& setup,
                   std::vector<ActorSpec> listeners = {});

}  // namespace shoal::api
