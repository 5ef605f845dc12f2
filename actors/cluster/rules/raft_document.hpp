#pragma once
// Writes RaftReports as the resource `raftstatuses` of shoal.dev/v1alpha1, in JSON. Pure.

#include <map>
#include <string>

#include "actors/cluster/rules/peers.capnp.hpp"

namespace shoal::cluster {

// Members of the Raft group that are missing in `report.members` are shown with their id.
std::string raft_item(const RaftReport& report);
std::string raft_list(const std::map<NodeName, RaftReport>& reports);

}  // namespace shoal::cluster
