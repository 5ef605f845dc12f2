#pragma once
// Writes the resources `peers`, `actors` and `raftstatuses` of shoal.dev/v1alpha1, in JSON. Pure.

#include <map>
#include <string>
#include <vector>

#include "actors/cluster/rules/member.hpp"
#include "actors/cluster/rules/peer_messages.hpp"
#include "actors/cluster/rules/peers.capnp.hpp"

namespace shoal::cluster {

struct PeerRow {
  Member member;
  NodeStatus status;                     // empty if the node is not connected
  bool connected = false;                // the node has answered, or is this node
  std::vector<std::string> shards = {};  // the controller shards that are placed on it
};
std::string peers_document(const std::vector<PeerRow>& rows);
std::string actors_document(const std::vector<ActorRow>& rows, WallTime now);

// These write RaftStatuses. Members of the Raft group that are missing in `report.members` are
// shown with their id.
std::string raft_item(const RaftReport& report);
std::string raft_list(const std::map<NodeName, RaftReport>& reports);

}  // namespace shoal::cluster
