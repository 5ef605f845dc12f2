#include "tools/machines/upgrade/cluster_state.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/cluster/rules/planned_restart.hpp"
#include "actors/cluster/rules/roles.hpp"

namespace shoal::upgrade {
namespace {

int64_t integer_at(const json::Value& root, Path path) {
  const json::Value& value = value_at(root, path);
  return value.is_integer() ? value.integer() : 0;
}

bool is_true_at(const json::Value& root, Path path) {
  return value_at(root, path) == json::Value(true);
}

// Returns a null value if no element has this text at `key`.
const json::Value& element_with(const json::Array& elements, Path key, std::string_view text) {
  static const json::Value none;
  for (const auto& element : elements)
    if (value_at(element, key).text_or_empty() == text) return element;
  return none;
}

// `node` is null for a member without a Node object, such as a witness.
std::string trouble_of(const NodeState& state, const json::Value& peer, const json::Value& node) {
  if (!state.connected) return "does not answer";
  if (is_true_at(peer, {"status", "declaredDead"})) return "is declared dead";
  if (is_true_at(peer, {"status", "stalled"})) return "does not apply the log yet";
  if (!state.follows) return "has not caught up with the leader";
  const auto& ready = element_with(array_at(node, {"status", "conditions"}), {"type"}, "Ready");
  if (node.is_null() || text_at(ready, {"status"}) == "True") return "";
  const std::string message = text_at(ready, {"message"});
  return "is not Ready" + (message.empty() ? "" : " (" + message + ")");
}

NodeState state_of(const json::Value& peer, const json::Value& raft, const json::Value& nodes,
                   const json::Value& stand_ins) {
  NodeState state{.name = text_at(peer, {"metadata", "name"})};
  const std::string address = text_at(peer, {"status", "peerAddress"});
  const auto& node = element_with(array_at(nodes, {"items"}), {"metadata", "name"}, state.name);
  state.host = address.substr(0, address.rfind(':'));
  state.api = text_at(peer, {"status", "address"});
  state.ssh = text_at(node, {"metadata", "annotations", "shoal.dev/ssh"});
  const auto& stand_in =
      element_with(array_at(stand_ins, {"items"}), {"metadata", "name"}, stand_in_name(state.name));
  const auto& marks = value_at(node.is_null() ? stand_in : node, {"metadata", "annotations"});
  state.cordoned = is_true_at(node, {"spec", "unschedulable"});
  state.in_maintenance =
      (state.cordoned || node.is_null()) && text_at(marks, {maintenance_annotation}) == "true";
  state.restarting = !text_at(marks, {cluster::planned_restart_annotation}).empty();
  state.connected = is_true_at(peer, {"status", "connected"});
  state.stalled =
      is_true_at(peer, {"status", "stalled"}) || is_true_at(peer, {"status", "declaredDead"});
  const std::string role = text_at(peer, {"status", "role"});
  state.worker = role == "Worker";
  state.learner =
      !element_with(array_at(raft, {"configuration", "learners"}), {}, state.name).is_null();
  const auto& progress = element_with(array_at(raft, {"peers"}), {"name"}, state.name);
  state.follows =
      progress.is_null() || state.name == text_at(raft, {"leader"}) ||
      (is_true_at(progress, {"active"}) && text_at(progress, {"state"}) == "Replicating" &&
       uint64_t(integer_at(progress, {"lag"})) <= cluster::hot_lag_entries);
  state.highest_level =
      integer_at(element_with(array_at(raft, {"members"}), {"name"}, state.name), {"highestLevel"});
  state.trouble = trouble_of(state, peer, node);
  return state;
}

}  // namespace

const json::Value& value_at(const json::Value& root, Path path) {
  static const json::Value none;
  const json::Value* at = &root;
  for (const auto key : path)
    if (at = at->find(key); !at) return none;
  return *at;
}

std::string text_at(const json::Value& root, Path path) {
  return std::string(value_at(root, path).text_or_empty());
}

const json::Array& array_at(const json::Value& root, Path path) {
  static const json::Array none;
  const json::Value& value = value_at(root, path);
  return value.is_array() ? value.elements() : none;
}

const NodeState* ClusterState::find(const std::string& name) const {
  const auto found = std::ranges::find(nodes, name, &NodeState::name);
  return found == nodes.end() ? nullptr : &*found;
}

std::string NodeState::absence() const {
  if (in_maintenance || restarting)
    return fmt::format("{0} is {1} (afterwards, run `shoal node maintenance {0} --end`{2})", name,
                       in_maintenance ? "in maintenance" : "being restarted",
                       in_maintenance ? "" : " if its upgrade was abandoned");
  return connected && follows && !stalled ? "" : name + " " + trouble;
}

bool ClusterState::has_one_voter() const {
  return voter_groups.size() == 1 && voter_groups.front().size() == 1;
}

Status ClusterState::check_majority_without(const std::string& name) const {
  // The leader may still hear a node to which the node that has answered has no link.
  const NodeState* node = find(name);
  if (!node || (!node->connected && !node->follows)) return {};
  for (const auto& group : voter_groups) {
    if (!group.contains(name)) continue;
    std::vector<std::string> absences;
    for (const auto& voter : group) {
      const NodeState* other = find(voter);
      auto absence = other ? other->absence() : "a removed member still has a vote";
      if (voter != name && !absence.empty()) absences.push_back(std::move(absence));
    }
    if (2 * (group.size() - absences.size() - 1) > group.size()) continue;
    if (absences.empty())
      absences.push_back(group.size() == 1 ? "it is the only voter" : "it is one of only 2 voters");
    return {majority_needed, fmt::format("the cluster would lose its majority without {}: {}", name,
                                         fmt::join(absences, "; "))};
  }
  return {};
}

Result<ClusterState> read_cluster_state(const json::Value& peers, const json::Value& raftstatuses,
                                        const json::Value& nodes, const json::Value& stand_ins) {
  const json::Value* raft = nullptr;
  for (const auto& item : array_at(raftstatuses, {"items"})) {
    const json::Value& status = value_at(item, {"status"});
    if (text_at(status, {"role"}) != "Leader") continue;
    if (!raft || integer_at(status, {"term"}) > integer_at(*raft, {"term"})) raft = &status;
  }
  if (!raft) return Status(Code::unavailable, "the cluster has no leader; see `shoal raft status`");
  ClusterState state{.leader = text_at(*raft, {"leader"}),
                     .level = uint32_t(integer_at(*raft, {"featureLevel", "level"})),
                     .level_held = is_true_at(*raft, {"featureLevel", "held"})};
  for (const auto& peer : array_at(peers, {"items"}))
    state.nodes.push_back(state_of(peer, *raft, nodes, stand_ins));
  for (const char* name : {"voters", "votersOutgoing"}) {
    std::set<std::string> group;
    for (const auto& voter : array_at(*raft, {"configuration", name}))
      group.emplace(voter.text_or_empty());
    if (!group.empty()) state.voter_groups.push_back(std::move(group));
  }
  std::ranges::sort(state.nodes, {}, &NodeState::name);
  return state;
}

}  // namespace shoal::upgrade
