#include "tools/cli/cluster_view.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::cli {
namespace {

constexpr size_t table_columns_max = 100;

std::string api_of(const local::NodePlan& node) {
  return fmt::format("https://127.0.0.1:{}", node.forward_port);
}

std::string state_of(const local::NodeRecord& node) {
  if (node.killed) return "killed";
  if (!local::is_alive(node.guard)) return "ended";
  return local::shoald_of(node) == 0 ? "restarting" : "running";
}

std::string api_of(const client::Peer& peer) {
  return peer.address.empty() ? "" : "https://" + peer.address;
}

std::string state_of(const client::Peer& peer) {
  return peer.connected ? "running" : "unreachable";
}

size_t name_width(Peers peers) {
  size_t width = 6;
  for (const auto& peer : peers) width = std::max(width, peer.name.size());
  return width;
}

client::Peer peer_of(const local::NodeRecord& node, Peers peers) {
  const auto found = std::ranges::find(peers, node.plan.name, &client::Peer::name);
  if (found != peers.end()) return *found;
  client::Peer unknown;
  unknown.role = unknown.health = "Unknown";
  return unknown;
}

// Returns the members of a JSON object that say what the cluster believes about a node.
std::string belief_json(const client::Peer& peer) {
  using local::json_quoted;
  std::string shards;
  for (const auto& shard : peer.controllers)
    shards += (shards.empty() ? "" : ",") + json_quoted(shard);
  return fmt::format(R"("leader":{},"role":{},"health":{},"controllers":[{}])", peer.leader,
                     json_quoted(peer.role), json_quoted(peer.health), shards);
}

std::string node_json(const local::NodeRecord& node, Peers peers) {
  using local::json_quoted;
  bool alive = local::is_alive(node.guard);
  return fmt::format(
      R"({{"name":{},"api":{},"pid":{},"guard_pid":{},"cgroup":{},"state":{},"address":{},{}}})",
      json_quoted(node.plan.name), json_quoted(api_of(node.plan)), local::shoald_of(node),
      alive ? node.guard.pid : 0, json_quoted(node.plan.cgroup), json_quoted(state_of(node)),
      json_quoted(node.plan.address), belief_json(peer_of(node, peers)));
}

}  // namespace

std::string cluster_json(const local::ClusterRecord& record, Peers peers) {
  std::string nodes;
  for (const auto& node : record.nodes) {
    nodes += (nodes.empty() ? "" : ",") + node_json(node, peers);
  }
  return fmt::format(R"({{"kubeconfig":{},"nodes":[{}]}})", local::json_quoted(record.kubeconfig()),
                     nodes);
}

std::string cluster_table(const local::ClusterRecord& record, Peers peers) {
  constexpr const char* row = "{:<6} {:<11} {:<7} {:<7} {:>8} {:<14} {}\n";
  std::string text = fmt::format(row, "NODE", "STATE", "ROLE", "HEALTH", "PID", "ADDRESS", "API");
  for (const auto& node : record.nodes) {
    const auto peer = peer_of(node, peers);
    text += fmt::format(row, node.plan.name, state_of(node), peer.role, peer.health,
                        local::shoald_of(node), node.plan.address, api_of(node.plan));
  }
  return text + controllers_table(peers);
}

std::string members_json(Peers peers) {
  using local::json_quoted;
  std::string nodes;
  for (const auto& peer : peers)
    nodes += fmt::format(R"({}{{"name":{},"api":{},"state":{},{}}})", nodes.empty() ? "" : ",",
                         json_quoted(peer.name), json_quoted(api_of(peer)),
                         json_quoted(state_of(peer)), belief_json(peer));
  return fmt::format(R"({{"nodes":[{}]}})", nodes);
}

std::string members_table(Peers peers) {
  constexpr const char* row = "{:<{}} {:<11} {:<7} {:<7} {}\n";
  const size_t width = name_width(peers);
  std::string text = fmt::format(row, "NODE", width, "STATE", "ROLE", "HEALTH", "API");
  for (const auto& peer : peers)
    text +=
        fmt::format(row, peer.name, width, state_of(peer), peer.role, peer.health, api_of(peer));
  return text + controllers_table(peers);
}

std::string promotion_advice(Peers peers) {
  size_t replicas = 0, wanted = 3;
  std::string worker;
  for (const auto& peer : peers) {
    if (peer.role == "Witness") wanted = 2;
    replicas += peer.role == "Leader" || peer.role == "Voter" || peer.role == "Learner";
    if (peer.role == "Worker" && peer.health == "Healthy" && worker.empty()) worker = peer.name;
  }
  if (replicas >= wanted || worker.empty()) return "";
  return fmt::format(
      "Warning: {} of {} wanted replicas work; add one with `shoal node promote {}`\n", replicas,
      wanted, worker);
}

std::string controllers_table(Peers peers) {
  const size_t width = name_width(peers);
  std::string text;
  for (const auto& peer : peers) {
    if (peer.controllers.empty()) continue;
    std::string line = fmt::format("{:<{}}", peer.name, width);
    for (const auto& shard : peer.controllers) {
      if (line.size() > width && line.size() + 1 + shard.size() > table_columns_max)
        text += std::exchange(line, std::string(width, ' ')) + "\n";
      line += " " + shard;
    }
    text += line + "\n";
  }
  return text.empty() ? "" : fmt::format("\n{:<{}} CONTROLLERS\n{}", "NODE", width, text);
}

}  // namespace shoal::cli
