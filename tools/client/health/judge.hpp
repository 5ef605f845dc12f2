#pragma once
// These functions add to a Verdict what the nodes have reported and what a client has seen. Pure.

#include <set>

#include "schema/kinds/core/node.hpp"
#include "tools/client/health/verdict.hpp"

namespace shoal::health {

// Judges the members and their own checks.
void judge_peers(const std::vector<client::Peer>& peers, Verdict& verdict);
// Judges the conditions of Nodes. Each member but a witness must have a Node if it runs pods.
void judge_nodes(const std::vector<core::Node>& nodes, const std::vector<client::Peer>& peers,
                 Verdict& verdict);

// Succeeds if the network of pods was seen to work on this member, or if it manages none. Failed
// connections to only some nodes do not count, because those nodes may be down.
Status check_pod_network(const client::Peer& peer);

// The results of a client's own connections.
struct Reachability {
  std::set<std::string> open;  // those of endpoints_of() that have answered
  std::string own_node;        // the node on whose machine the client runs, if any
  // The first host of the ConfigMap shoal-api, and the result of a request there. Empty: none.
  std::string api_host;
  Status api_answer;
  bool api_host_moves = false;  // a node must own it
};

struct Endpoint {
  std::string address;  // IP:PORT
  Area area;
  std::string node;  // empty for the API address
};
// Returns the API and the Ingress of each connected replica, and the Ingress at the API address.
std::vector<Endpoint> endpoints_of(const std::vector<client::Peer>& peers,
                                   const Reachability& seen);

// Only this function can find the Ingress `ok`, because that needs the test of its ports.
void judge_reachability(const Reachability& seen, const std::vector<client::Peer>& peers,
                        Verdict& verdict);

}  // namespace shoal::health
