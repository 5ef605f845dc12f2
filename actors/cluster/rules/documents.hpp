#pragma once
// Writes the resources `peers` and `actors` of shoal.dev/v1alpha1. Pure.

#include <string>
#include <vector>

#include "actors/cluster/rules/member.hpp"
#include "actors/cluster/rules/peer_messages.hpp"

namespace shoal::cluster {

struct PeerRow {
  Member member;
  NodeStatus status;                     // empty if the node is not connected
  bool connected = false;                // the node has answered, or is this node
  std::vector<std::string> shards = {};  // the controller shards that are placed on it
};
std::string peers_document(const std::vector<PeerRow>& rows);
std::string actors_document(const std::vector<ActorRow>& rows, WallTime now);

}  // namespace shoal::cluster
