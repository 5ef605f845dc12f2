#pragma once
// The facts about a cluster that a command checks before it stops one of its nodes. Pure.

#include <string>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::upgrade {

struct NodeState {
  std::string name;
  std::string host;  // the address at which the other nodes reach it
  std::string api;   // HOST:PORT
  std::string ssh;   // the destination that `shoal create` has used; may be empty
  bool connected = false;
  bool voter = false;
  bool follows = false;  // it has the leader's log, or needs none
  uint32_t highest_level = 0;
  std::string trouble;  // completes "NAME ..."; empty if the node is healthy
  bool in_maintenance = false;
};

struct ClusterState {
  std::vector<NodeState> nodes;  // the members, sorted by name
  std::string leader;
  uint32_t level = 0;
  bool level_held = false;

  const NodeState* find(const std::string& name) const;
  size_t voters() const;
  // Returns `conflict` if the other nodes would have no majority without this one.
  Status check_majority_without(const std::string& name) const;
};

// The arguments are the API's lists of these names. The error is `unavailable` without a leader.
Result<ClusterState> read_cluster_state(const json::Value& peers, const json::Value& raftstatuses,
                                        const json::Value& nodes);

// These follow a path of member names, and return an empty value if something is missing.
using Path = std::initializer_list<std::string_view>;
const json::Value& value_at(const json::Value& root, Path path);
std::string text_at(const json::Value& root, Path path);
const json::Array& array_at(const json::Value& root, Path path);

}  // namespace shoal::upgrade
