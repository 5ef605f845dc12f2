#include "tools/cli/cluster_view.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/text.hpp"

namespace shoal::cli {
namespace {

constexpr size_t controllers_width_max = 80;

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
  std::vector<TableRow> rows = {{"NODE", "STATE", "ROLE", "HEALTH", "PID", "ADDRESS", "API"}};
  for (const auto& node : record.nodes) {
    const auto peer = peer_of(node, peers);
    rows.push_back({node.plan.name, state_of(node), peer.role, peer.health,
                    std::to_string(local::shoald_of(node)), node.plan.address, api_of(node.plan)});
  }
  return format_table(rows, "llllr") + controllers_table(peers);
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
  std::vector<TableRow> rows = {{"NODE", "STATE", "ROLE", "HEALTH", "API"}};
  for (const auto& peer : peers)
    rows.push_back({peer.name, state_of(peer), peer.role, peer.health, api_of(peer)});
  return format_table(rows) + controllers_table(peers);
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
  std::vector<TableRow> rows = {TableRow{"NODE", "CONTROLLERS"}};
  for (const auto& peer : peers) {
    std::string name = peer.name;  // only in the node's first row
    for (const auto& shard : peer.controllers) {
      if (name.empty() && rows.back()[1].size() + shard.size() < controllers_width_max)
        rows.back()[1] += " " + shard;
      else
        rows.push_back({std::exchange(name, ""), shard});
    }
  }
  return rows.size() == 1 ? "" : "\n" + format_table(rows);
}

}  // namespace shoal::cli
