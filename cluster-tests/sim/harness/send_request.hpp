#pragma once
// One request of a simulated client to the API server of one node. One thread.

#include "cluster-tests/sim/harness/sim_cluster.hpp"
#include "cluster-tests/sim/harness/sim_exchange.hpp"

namespace shoal::sim {

inline constexpr Duration request_timeout = 4s;
inline constexpr int no_answer = 0;  // the status if the node died or the request timed out

// Calls `then` once and never synchronously, also without an answer. `node` must be up.
void send_request(SimCluster& cluster, SimNode& node, http::Request request,
                  std::function<void(const http::Response&)> then);

// Sends the request to any node, again and again, until it succeeds or its object already exists.
void send_until_done(SimCluster& cluster, const http::Request& request);

// A node that is up, drawn from `random`; null when none is.
SimNode* any_node(SimCluster& cluster, Random& random);

}  // namespace shoal::sim
