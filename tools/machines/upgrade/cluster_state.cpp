#include "tools/machines/upgrade/cluster_state.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/cluster/rules/planned_restart.hpp"
#include "actors/cluster/rules/roles.hpp"
#include "schema/base/json/lookup.hpp"

namespace shoal::upgrade {
namespace {

// Returns a null value if no element has this text at `key`.
const json::Value& element_with(const json::Array& elements, json::Keys key,
                                std::string_view text) {
  static const json::Value none;
  for (const auto& element : elements)
    if (json::at(element, key).text_or_empty() == text) return element;
  return none;
}

// `node` is null for a member without a Node object, such as a witness.
std::string trouble_of(const NodeState& state, const json::Value& peer, const json::Value& node) {
  if (!state.connected) return "does not answer";
  if (json::is_true_at(peer, {"status", "declaredDead"})) return "is declared dead";
  if (json::is_true_at(peer, {"status", "stalled"})) return "does not apply the log yet";
  if (!state.follows) return "has not caught up with the leader";
  const auto& ready =
      element_with(json::list_at(node, {"status", "conditions"}), {"type"}, "Ready");
  if (node.is_null() || json::text_at(ready, {"status"}) == "True") return "";
  const std::string message = json::text_at(ready, {"message"});
  return "is not Ready" + (message.empty() ? "" : " (" + message + ")");
}

NodeState state_of(const json::Value& peer, const json::Value& raft, const json::Value& nodes,
                   const json::Value& stand_ins) {
  NodeState state{.name = json::text_at(peer, {"metadata", "name"})};
  const std::string address = json::text_at(peer, {"status", "peerAddress"});
  const auto& node =
      element_with(json::list_at(nodes, {"items"}), {"metadata", "name"}, state.name);
  state.host = address.substr(0, address.rfind(':'));
  state.api = json::text_at(peer, {"status", "address"});
  state.public_api = state.api;
  if (const std::string nat = json::text_at(peer, {"status", "natAddress"}); !nat.empty()) {
    if (state.api.starts_with(state.host)) state.public_api.replace(0, state.host.size(), nat);
    state.host = nat;
  }
  state.ssh = json::text_at(node, {"metadata", "annotations", "shoal.dev/ssh"});
  const auto& stand_in = element_with(json::list_at(stand_ins, {"items"}), {"metadata", "name"},
                                      stand_in_name(state.name));
  const auto& marks = json::at(node.is_null() ? stand_in : node, {"metadata", "annotations"});
  state.cordoned = json::is_true_at(node, {"spec", "unschedulable"});
  state.in_maintenance = (state.cordoned || node.is_null()) &&
                         json::text_at(marks, {maintenance_annotation}) == "true";
  state.restarting = !json::text_at(marks, {cluster::planned_restart_annotation}).empty();
  state.connected = json::is_true_at(peer, {"status", "connected"});
  state.stalled = json::is_true_at(peer, {"status", "stalled"}) ||
                  json::is_true_at(peer, {"status", "declaredDead"});
  const std::string role = json::text_at(peer, {"status", "role"});
  state.worker = role == "Worker";
  state.witness = role == "Witness";
  state.learner =
      !element_with(json::list_at(raft, {"configuration", "learners"}), {}, state.name).is_null();
  const auto& progress = element_with(json::list_at(raft, {"peers"}), {"name"}, state.name);
  state.follows = progress.is_null() || state.name == json::text_at(raft, {"leader"}) ||
                  (json::is_true_at(progress, {"active"}) &&
                   json::text_at(progress, {"state"}) == "Replicating" &&
                   uint64_t(json::integer_at(progress, {"lag"})) <= cluster::hot_lag_entries);
  state.highest_level = json::integer_at(
      element_with(json::list_at(raft, {"members"}), {"name"}, state.name), {"highestLevel"});
  state.trouble = trouble_of(state, peer, node);
  return state;
}

}  // namespace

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
  for (const auto& item : json::list_at(raftstatuses, {"items"})) {
    const json::Value& status = json::at(item, {"status"});
    if (json::text_at(status, {"role"}) != "Leader") continue;
    if (!raft || json::integer_at(status, {"term"}) > json::integer_at(*raft, {"term"}))
      raft = &status;
  }
  if (!raft) return Status(Code::unavailable, "the cluster has no leader; see `shoal raft status`");
  ClusterState state{.leader = json::text_at(*raft, {"leader"}),
                     .level = uint32_t(json::integer_at(*raft, {"featureLevel", "level"})),
                     .level_held = json::is_true_at(*raft, {"featureLevel", "held"})};
  for (const auto& peer : json::list_at(peers, {"items"}))
    state.nodes.push_back(state_of(peer, *raft, nodes, stand_ins));
  for (const char* name : {"voters", "votersOutgoing"}) {
    std::set<std::string> group;
    for (const auto& voter : json::list_at(*raft, {"configuration", name}))
      group.emplace(voter.text_or_empty());
    if (!group.empty()) state.voter_groups.push_back(std::move(group));
  }
  std::ranges::sort(state.nodes, {}, &NodeState::name);
  return state;
}

}  // namespace shoal::upgrade
