#pragma once
// Sends one request to all other members and collects the answers until a deadline. Thread safe.
// For this folder only.

#include "actors/cluster/context/cluster_context.hpp"

namespace shoal::cluster {

// `done` is called once, on any thread, with the payloads of all answers.
void gather(const ClusterContextPtr& cluster, PeerFrame question, LinkClass lane,
            std::function<void(const std::map<NodeName, Bytes>&)> done, const Bytes& payload = {});

}  // namespace shoal::cluster
