#pragma once
// A command checks the ClusterState before it stops one of the cluster's nodes. Pure.

#include <set>
#include <string>
#include <vector>

#include "actors/cluster/rules/planned_restart.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"
#include "schema/kinds/replicated/replicated.hpp"

namespace shoal::upgrade {

inline constexpr std::string_view maintenance_annotation = "shoal.dev/maintenance";
// A ConfigMap with this label has the annotations of a member that has no Node.
inline constexpr std::string_view stand_in_label = "shoal.dev/stands-in-for-node";
inline constexpr std::string_view stand_ins_path = "/api/v1/namespaces/kube-system/configmaps";
using cluster::stand_in_name;

// The code of each refusal that protects the majority of voters or of copies. No other error of
// this module has it.
inline constexpr Code majority_needed = Code::not_acceptable;

struct NodeState {
  std::string name;
  std::string host;        // the address at which the other nodes reach it
  std::string api;         // HOST:PORT
  std::string public_api;  // the same with its NAT address, if it has one
  std::string ssh;         // the destination that `shoal create` has used; may be empty
  bool connected = false;
  bool witness = false;  // as the node itself reports
  bool learner = false;
  bool worker = false;   // as the node itself reports
  bool follows = false;  // it has the leader's log, or needs none
  bool stalled = false;  // or declared dead
  uint32_t highest_level = 0;
  std::string trouble;  // completes "NAME ..."; empty if the node is healthy
  bool cordoned = false;
  bool in_maintenance = false;
  bool restarting = false;  // it has the annotation of a planned restart

  // Says why the cluster cannot rely on its vote; empty if it can. A node that is marked still
  // runs, but may stop at any moment.
  std::string absence() const;
};

struct ClusterState {
  std::vector<NodeState> nodes;  // the members, sorted by name
  // Two groups during a joint change. They may still contain a member that was just removed.
  std::vector<std::set<std::string>> voter_groups;
  std::string leader;
  uint32_t level = 0;
  bool level_held = false;
  replicated::StoragePool pool;  // empty if there is none

  const NodeState* find(const std::string& name) const;
  bool has_one_voter() const;
  // Returns `majority_needed` if the other nodes would have no majority without this one.
  Status check_majority_without(const std::string& name) const;
};

// The arguments are lists of the API. The error is `unavailable` without a leader.
Result<ClusterState> read_cluster_state(const json::Value& peers, const json::Value& raftstatuses,
                                        const json::Value& nodes, const json::Value& stand_ins);

}  // namespace shoal::upgrade
