#include "tools/upgrade/cluster_state.hpp"

#include <fmt/format.h>

#include <algorithm>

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

NodeState state_of(const json::Value& peer, const json::Value& raft, const json::Value& nodes) {
  NodeState state{.name = text_at(peer, {"metadata", "name"})};
  const std::string address = text_at(peer, {"status", "peerAddress"});
  const auto& node = element_with(array_at(nodes, {"items"}), {"metadata", "name"}, state.name);
  state.host = address.substr(0, address.rfind(':'));
  state.api = text_at(peer, {"status", "address"});
  state.ssh = text_at(node, {"metadata", "annotations", "shoal.dev/ssh"});
  state.in_maintenance =
      is_true_at(node, {"spec", "unschedulable"}) &&
      text_at(node, {"metadata", "annotations", "shoal.dev/maintenance"}) == "true";
  state.connected = is_true_at(peer, {"status", "connected"});
  for (const char* group : {"voters", "votersOutgoing"})
    state.voter |=
        !element_with(array_at(raft, {"configuration", group}), {}, state.name).is_null();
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

size_t ClusterState::voters() const {
  return std::ranges::count(nodes, true, &NodeState::voter);
}

Status ClusterState::check_majority_without(const std::string& name) const {
  const NodeState* node = find(name);
  if (!node || !node->voter || !node->connected) return {};
  std::vector<std::string> missing;
  for (const auto& other : nodes)
    if (other.voter && other.name != name && !(other.connected && other.follows))
      missing.push_back(other.name);
  if (2 * (voters() - missing.size() - 1) > voters()) return {};
  const std::string why = missing.empty()
                              ? fmt::format("it is one of only {} voters", voters())
                              : fmt::format("{} must work first", fmt::join(missing, ", "));
  return {Code::conflict, fmt::format("the cluster would lose its majority without {}: {}", name,
                                      voters() == 1 ? "it is the only voter" : why)};
}

Result<ClusterState> read_cluster_state(const json::Value& peers, const json::Value& raftstatuses,
                                        const json::Value& nodes) {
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
    state.nodes.push_back(state_of(peer, *raft, nodes));
  std::ranges::sort(state.nodes, {}, &NodeState::name);
  return state;
}

}  // namespace shoal::upgrade
